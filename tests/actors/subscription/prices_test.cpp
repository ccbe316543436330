// Regression tests of the prices, stop ratios and retry counts that a subscription keeps.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);

struct SoleSubscription : World {
  SoleSubscription() {
    deposit("ada", Money::whole(10'000), "d1");
    add("ada-1", "ada", Money::whole(1'000));
  }
  const Subscription::State& state() { return subscription("ada-1"); }
};

}  // namespace

TEST_CASE("The margin of an open entry order cannot be released") {
  SoleSubscription world;
  world.signal(1, "s1", hundred, Ratio::parse("0.1"));
  const auto emitted = world.release("ada-1", "ada", Money::whole(1'000), "r1");
  CHECK(all<CapitalReleased>(emitted).empty());
  CHECK(all<CommandDenied>(emitted).size() == 1);
  world.fill_all(hundred);
  CHECK(virtual_capital(world.state(), hundred) > Money{});
}

TEST_CASE("Free cash is calculated at the price of the last fill") {
  SoleSubscription world;
  world.signal(1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(Price::whole(50));
  CHECK(world.state().price == Price::whole(50));
  CHECK(free_cash(world.state()) < Money::whole(980));
}

TEST_CASE("A position that reverses in one fill takes the stop ratio of the reversing signal") {
  SoleSubscription world;
  world.signal(1, "s1", hundred);
  world.fill_all(hundred);
  world.signal(-1, "s2", hundred, Ratio::parse("0.25"));
  world.fill_all(hundred);
  CHECK(sign(world.state().position) == -1);
  CHECK(world.state().stop_loss_ratio == Ratio::parse("0.25"));
}

TEST_CASE("A short position warns if the price rises beyond the stop distance, but not if it falls") {
  SoleSubscription world;
  world.signal(-1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  CHECK(all<AlertTriggered>(world.signal(-1, "s2", Price::whole(90))).empty());
  CHECK(all<AlertTriggered>(world.signal(-1, "s3", Price::whole(110))).size() == 1);
}

TEST_CASE("A fill resets the retry count of a rejected exit") {
  SoleSubscription world;
  world.signal(1, "s1", hundred, Ratio::parse("0.1"));
  world.fill_all(hundred);
  world.signal(0, "s2", hundred);
  const auto refuse = [&] { return world.give_back(world.orders.begin()->first); };
  const auto again = [&](const std::vector<Message>& refused) {
    const auto deadline = one<DeadlineSet>(refused);
    const std::int64_t wait = deadline.at - world.now;
    world.now = deadline.at;
    world.submit({DeadlineReached{deadline.target, deadline.name, deadline.at}});
    return wait / ns_per_s;
  };
  CHECK(again(refuse()) == 1);
  CHECK(again(refuse()) == 2);
  // After a partial fill, the returned remainder is resent at once. If that is rejected, the retries restart with a new alert.
  world.fill(world.orders.begin()->first, Quantity::parse("-0.1"), hundred);
  refuse();
  REQUIRE(world.orders.size() == 1);
  const auto refused = refuse();
  CHECK(all<AlertTriggered>(refused).size() == 1);
  CHECK(again(refused) == 1);
}

TEST_CASE("A cash drift that is assigned to a subscription counts as a trading cost") {
  SoleSubscription world;
  const Money before = world.state().cash;
  DriftResolved drift;
  drift.kind = DriftKind::cash;
  drift.resolution = DriftResolution::assigned;
  drift.product = product;
  drift.subscription = SubscriptionId("ada-1");
  drift.amount = Money::parse("-1.234");
  world.submit({drift});
  CHECK(world.state().cash == before - Money::parse("1.234"));
  CHECK(world.state().fees == Money::parse("1.234"));
  CHECK(world.state().position == Quantity{});
}
