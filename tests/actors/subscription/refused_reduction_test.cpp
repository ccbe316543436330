// Tests of a withdrawal's sale that the broker rejects or fills in part. The retries never sell more than the withdrawal needs.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);
const Quantity half = Quantity::parse("-0.5");

// The subscription is fully invested in 1.0 at 100. A withdrawal of 50 requires a sale of 0.5.
struct Withdrawing : World {
  Withdrawing() {
    SubscriptionTerms terms = usual_terms();
    terms.risk_fraction = terms.leverage_max = Ratio::whole(1);
    deposit("ada", Money::whole(100), "d1");
    add("ada-1", "ada", Money::whole(100), terms);
    signal(1, "s1", hundred);
    fill_all(hundred);
    withdraw("ada", Money::whole(50), "w1", hundred);
  }
  const Subscription::State& state() { return subscription("ada-1"); }
  const IntentCreated& reduction() {
    REQUIRE(orders.size() == 1);
    return orders.begin()->second.intent;
  }
  std::vector<Message> refuse() { return give_back(reduction().intent, "ORDER_UNFILLED"); }
  std::vector<Message> reach(const DeadlineSet& deadline) {
    now = deadline.at;
    return submit({DeadlineReached{deadline.target, deadline.name, deadline.at}});
  }
  Money paid() { return Money::whole(100) - moved_in; }
};

}  // namespace

TEST_CASE("A rejected reduction is retried unchanged, with exponential backoff, until it fills") {
  Withdrawing world;
  std::size_t alerts = 0;
  for (std::int64_t wait = 1; wait <= 16; wait *= 2) {
    CHECK(world.reduction().close == half);
    const auto decided = world.refuse();
    alerts += all<AlertTriggered>(decided).size();
    const auto later = one<DeadlineSet>(decided);
    CHECK(later.at - world.now == wait * ns_per_s);
    world.reach(later);
  }
  CHECK(alerts == 1);
  CHECK(world.reduction().close == half);
  world.fill_all(hundred);
  CHECK(world.state().position == -half);
  CHECK(world.paid() == Money::whole(50));
}

TEST_CASE("The remainder of a reduction is sold after any number of partial fills") {
  Withdrawing world;
  for (int i = 0; i < 4; ++i) {
    world.fill(world.reduction().intent, Quantity::parse("-0.1"), hundred);
    CHECK(all<DeadlineSet>(world.refuse()).empty());
  }
  CHECK(world.reduction().close == Quantity::parse("-0.1"));
  world.fill_all(hundred);
  CHECK(world.state().position == -half);
  CHECK(world.paid() == Money::whole(50));
}

TEST_CASE("A withdrawal ends without a sale after two minutes of rejections") {
  Withdrawing world;
  for (std::uint32_t i = 0; i < Subscription::reduction_retries_max; ++i) world.reach(one<DeadlineSet>(world.refuse()));
  CHECK(one<WithdrawalSettled>(world.refuse()).paid == Money{});
  CHECK(world.orders.empty());
  CHECK(world.state().position == Quantity::whole(1));
}

TEST_CASE("A signal that comes while a refused reduction waits is acted on, and the withdrawal goes on") {
  Withdrawing world;
  const auto later = one<DeadlineSet>(world.refuse());
  CHECK(one<IntentCreated>(world.signal(-1, "s2", hundred)).close == Quantity::whole(-1));
  world.reach(later);
  world.fill_all(hundred);
  CHECK(world.paid() == Money::whole(50));
  CHECK_FALSE(world.state().withdrawal);
}

TEST_CASE("An unfilled reduction of whole lots waits, also if the last part to return is less than a lot") {
  Withdrawing world;
  const auto later = one<DeadlineSet>(world.give_back(world.reduction().intent, "BELOW_MIN_LOT"));
  CHECK(world.orders.empty());
  world.reach(later);
  world.fill_all(hundred);
  CHECK(world.paid() == Money::whole(50));
}
