// Tests of a subscription's reaction to price moves between signals.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);

struct WatchedSubscription : World {
  WatchedSubscription() {
    deposit("ada", Money::whole(10'000), "d1");
    add("ada-1", "ada", Money::whole(1'000), usual_terms());
    host.watch_prices();
  }
  const Subscription::State& state() { return subscription("ada-1"); }

  // Feeds a bar that closed at `price`, and returns the resulting messages.
  std::vector<Message> see(Price price) {
    const MarkCaptured mark{product, price, "bar", now, {}};
    host.watches().see({&mark, 1});
    std::vector<Message> decided;
    for (std::vector<Message> triggered; !(triggered = host.reached()).empty();)
      for (Message& message : submit(std::move(triggered))) decided.push_back(std::move(message));
    return decided;
  }
  // Submits a capital release together with the current price, as a host does.
  std::vector<Message> release_now(Money amount, const std::string& key) {
    const ReleaseCapital release_command{IdempotencyKey(key), InvestorId("ada"), SubscriptionId("ada-1"), amount, cent};
    std::vector<Message> input;
    host.watches().complete(release_command, input);
    input.emplace_back(release_command);
    return submit(std::move(input));
  }
};

}  // namespace

TEST_CASE("A long warns at the price that crosses its stop, once, and no price before is recorded") {
  WatchedSubscription world;
  world.signal(1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  const std::size_t before = world.log.size();
  for (const char* price : {"99", "95", "120", "90.01"}) CHECK(world.see(Price::parse(price)).empty());
  CHECK(world.log.size() == before);
  CHECK(one<AlertTriggered>(world.see(Price::whole(90))).rule == RuleId("STOP_LOSS_CROSSED"));
  for (const char* price : {"89", "91", "70"}) CHECK(world.see(Price::parse(price)).empty());
}

TEST_CASE("A short that loses warns as well as a long, and one that gains does not") {
  WatchedSubscription world;
  world.signal(-1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  for (const char* price : {"101", "90", "80", "109.99"}) CHECK(world.see(Price::parse(price)).empty());
  CHECK(one<AlertTriggered>(world.see(Price::whole(110))).rule == RuleId("STOP_LOSS_CROSSED"));
  CHECK(world.see(Price::whole(130)).empty());
}

TEST_CASE("A position that reverses in one fill warns at its new stop distance") {
  WatchedSubscription world;
  world.signal(1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  world.signal(-1, "s2", hundred, Ratio::parse("0.25"));
  world.fill_all(hundred);
  CHECK(world.state().stop_loss_ratio == Ratio::parse("0.25"));
  CHECK(world.see(Price::whole(124)).empty());
  CHECK(all<AlertTriggered>(world.see(Price::whole(125))).size() == 1);
}

TEST_CASE("An unrealized loss reduces the capital that can be released, even if its price was not recorded") {
  WatchedSubscription world;
  world.signal(-1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  REQUIRE(world.state().position == Quantity::whole(-10));
  // The margin is half the notional. At 100, equity is 1,000 and 500 is free. At 140, equity is 600 and the margin is 700.
  world.see(Price::whole(140));
  const auto emitted = world.release_now(Money::whole(400), "r1");
  CHECK(all<CapitalReleased>(emitted).empty());
  CHECK(one<CommandDenied>(emitted).rule == RuleId("INSUFFICIENT_FREE_CASH"));
  world.see(hundred);
  CHECK(one<CapitalReleased>(world.release_now(Money::whole(400), "r2")).amount == Money::whole(400));
}
