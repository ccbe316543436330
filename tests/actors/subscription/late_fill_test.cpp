// Tests of a subscription's handling of fills that arrive after their order has ended.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);

// One investor with one subscription of 1000, which opens 1.0 at 100.
struct LateFillAccount : World {
  LateFillAccount() {
    deposit("ada", Money::whole(10'000), "d1");
    add("ada-1", "ada", Money::whole(1'000));
  }
  const Subscription::State& state() { return subscription("ada-1"); }
  world::Order open_order() {
    REQUIRE(orders.size() == 1);
    return orders.begin()->second;
  }
};

}  // namespace

TEST_CASE("A fill that raced with a cancel may arrive in the same journal entry as the returned quantity") {
  LateFillAccount world;
  world.signal(1, "s1", hundred);
  const world::Order order = world.open_order();
  world.orders.clear();
  const bool flat = GENERATE(false, true);
  if (flat) {
    world.orders[order.intent.intent] = order;  // the cancel request needs an open order
    world.signal(0, "s2", hundred);
    world.orders.clear();
  }
  const Quantity late = GENERATE_COPY(Quantity::parse("0.3"), order.left);
  const auto decided =
      world.submit({world.return_of(order.intent.intent, order.left, "ORDER_CANCELED"),
                    world.fill_of(order.intent, late, hundred, {}), world.return_of(order.intent.intent, {}, "LATE_FILL")});
  CHECK(world.state().position == late);
  CHECK(all<IntentCreated>(decided).size() == (flat ? 1 : 0));
  CHECK(outstanding(world.state()) == (flat ? -late : Quantity{}));
}
