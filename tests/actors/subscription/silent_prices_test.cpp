// What prices do to a subscription while nobody sends a signal.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);

struct Alone : World {
  Alone() {
    deposit("ada", Money::whole(10'000), "d1");
    add("ada-1", "ada", Money::whole(1'000), usual_terms());
    host.watch_prices();
  }
  const Subscription::State& state() { return subscription("ada-1"); }

  // A bar that closed at that price; what it led to.
  std::vector<Message> see(Price price) {
    const MarkCaptured mark{product, price, "bar", now, {}};
    host.watches().see({&mark, 1});
    std::vector<Message> decided;
    for (std::vector<Message> told; !(told = host.reached()).empty();)
      for (Message& message : submit(std::move(told))) decided.push_back(std::move(message));
    return decided;
  }
  // As a host hands it in: with the present price beside it.
  std::vector<Message> release_now(Money amount, const std::string& key) {
    const ReleaseCapital ask{IdempotencyKey(key), InvestorId("ada"), SubscriptionId("ada-1"), amount, cent};
    std::vector<Message> input;
    host.watches().complete(ask, input);
    input.emplace_back(ask);
    return submit(std::move(input));
  }
};

}  // namespace

TEST_CASE("A long warns at the price that crosses its stop, once, and no price before is recorded") {
  Alone world;
  world.signal(1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  const std::size_t before = world.log.size();
  for (const char* price : {"99", "95", "120", "90.01"}) CHECK(world.see(Price::parse(price)).empty());
  CHECK(world.log.size() == before);
  CHECK(one<AlertTriggered>(world.see(Price::whole(90))).rule == RuleId("STOP_LOSS_CROSSED"));
  for (const char* price : {"89", "91", "70"}) CHECK(world.see(Price::parse(price)).empty());
}

TEST_CASE("A short that loses warns as well as a long, and one that gains does not") {
  Alone world;
  world.signal(-1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  for (const char* price : {"101", "90", "80", "109.99"}) CHECK(world.see(Price::parse(price)).empty());
  CHECK(one<AlertTriggered>(world.see(Price::whole(110))).rule == RuleId("STOP_LOSS_CROSSED"));
  CHECK(world.see(Price::whole(130)).empty());
}

TEST_CASE("A position that turns in one fill warns by its own stop") {
  Alone world;
  world.signal(1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  world.signal(-1, "s2", hundred, Ratio::parse("0.25"));
  world.fill_all(hundred);
  CHECK(world.state().stop_loss_ratio == Ratio::parse("0.25"));
  CHECK(world.see(Price::whole(124)).empty());
  CHECK(all<AlertTriggered>(world.see(Price::whole(125))).size() == 1);
}

TEST_CASE("What a silent price took from a position cannot be released") {
  Alone world;
  world.signal(-1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  REQUIRE(world.state().position == Quantity::whole(-10));
  // Equity 1,000 and half a notional of 1,000 as margin: 500 were free at 100, at 140 it is 600 less 700.
  world.see(Price::whole(140));
  const auto said = world.release_now(Money::whole(400), "r1");
  CHECK(all<CapitalReleased>(said).empty());
  CHECK(one<CommandDenied>(said).rule == RuleId("INSUFFICIENT_FREE_CASH"));
  world.see(hundred);
  CHECK(one<CapitalReleased>(world.release_now(Money::whole(400), "r2")).amount == Money::whole(400));
}
