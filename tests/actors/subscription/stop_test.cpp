// Tests of a subscription during halts (its own and those of others), after a rejected reversal, and when it is flattened.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);

// One investor with one subscription of 1000, which opens 1.0 at 100.
struct Alone : World {
  Alone() {
    deposit("ada", Money::whole(10'000), "d1");
    add("ada-1", "ada", Money::whole(1'000));
  }
  const Subscription::State& state() { return subscription("ada-1"); }
  const world::Order& order() {
    REQUIRE(orders.size() == 1);
    return orders.begin()->second;
  }
  IntentId working() { return order().intent.intent; }
  std::vector<Message> flatten() {
    return submit({FlattenPositions{
        IdempotencyKey("f" + std::to_string(++flattened)), OperatorId("eve"), "why", {}, {SubscriptionId("ada-1")}}});
  }
  int flattened = 0;
};

}  // namespace

TEST_CASE("An entry that was cancelled for another subscription is resubmitted with its exact remainder and stop ratio") {
  Alone world;
  world.signal(1, "s1", hundred, Ratio::parse("0.5"));
  const Quantity whole = world.order().left;
  world.fill(world.working(), Quantity::parse("0.3"), hundred);
  const IntentCreated again = one<IntentCreated>(world.give_back(world.working(), "ASK_AGAIN"));
  CHECK(again.open == whole - Quantity::parse("0.3"));
  CHECK(again.close == Quantity{});
  CHECK(again.target == whole);
  CHECK(again.stop_loss_ratio == Ratio::parse("0.5"));
  world.fill_all(hundred);
  CHECK(world.state().position == whole);
  CHECK(outstanding(world.state()) == Quantity{});
}

TEST_CASE("A reversal that is returned for a retry still exits before it enters") {
  Alone world;
  world.signal(1, "s1", hundred);
  world.fill_all(hundred);
  const Quantity held = world.state().position;
  world.signal(-1, "s2", hundred);
  const Quantity wanted = world.order().left;
  world.fill(world.working(), Quantity::parse("-0.2"), hundred);
  const IntentCreated again = one<IntentCreated>(world.give_back(world.working(), "ASK_AGAIN"));
  CHECK(again.close == -(held - Quantity::parse("0.2")));
  CHECK(again.close + again.open == wanted + Quantity::parse("0.2"));
}

TEST_CASE("After a halt, the exit part of a returned intent is resubmitted, but the entry part is not") {
  Alone world;
  world.signal(1, "s1", hundred);
  SECTION("an entry") { CHECK(all<IntentCreated>(world.give_back(world.working(), "OPENINGS_STOPPED")).empty()); }
  SECTION("a reversal, a part of which was filled") {
    world.fill_all(hundred);
    world.signal(-1, "s2", hundred);
    world.fill(world.working(), Quantity::parse("-0.2"), hundred);
    const IntentCreated closing = one<IntentCreated>(world.give_back(world.working(), "OPENINGS_STOPPED"));
    CHECK(closing.close == -world.state().position);
    CHECK(closing.open == Quantity{});
  }
}

TEST_CASE("A halt discards a signal that waits for an exit, but the next signal enters") {
  Alone world;
  world.signal(1, "s1", hundred);
  world.fill_all(hundred);
  world.signal(0, "s2", hundred);
  world.signal(-1, "s3", hundred);
  const bool stopped = GENERATE(true, false);
  if (stopped) CHECK(world.submit({world.return_of(world.working(), {}, "SIGNALS_STOPPED")}).empty());
  SECTION("without another signal") {
    world.fill_all(hundred);
    CHECK(world.state().position == (stopped ? Quantity{} : Quantity::whole(-1)));
  }
  SECTION("with another signal while the exit is open") {
    world.signal(-1, "s4", hundred);
    world.fill_all(hundred);
    CHECK(world.state().position == Quantity::whole(-1));
  }
}

TEST_CASE("A halt keeps a flat signal that waits for an entry order, so a late fill is still closed") {
  Alone world;
  world.signal(1, "s1", hundred);
  const IntentId opening = world.working();
  world.signal(0, "s2", hundred);
  world.submit({world.return_of(opening, {}, "SIGNALS_STOPPED")});
  const IntentCreated closing = one<IntentCreated>(world.fill(opening, Quantity::whole(1), hundred));
  CHECK(closing.reason == IntentReason::forced_flat);
  CHECK(closing.close == Quantity::whole(-1));
}

TEST_CASE("A signal received while inactive does not enter after reactivation, but the next signal does") {
  Alone world;
  const std::uint16_t rules = GENERATE(std::uint16_t{4}, newest_rules);
  world.start(rules);
  const auto active = [&](bool now, const char* key) {
    SubscriptionTerms terms = usual_terms();
    terms.active = now;
    world.submit({ChangeSubscription{IdempotencyKey(key), SubscriptionId("ada-1"), InvestorId("ada"), terms, {}, {}}});
  };
  world.signal(1, "s1", hundred);
  world.fill_all(hundred);
  world.signal(0, "s2", hundred);
  active(false, "off");
  world.signal(-1, "s3", hundred);
  active(true, "on");
  const bool next = GENERATE(false, true);
  if (next) world.signal(-1, "s4", hundred);
  world.fill_all(hundred);
  CHECK(world.state().position == (next || rules == 4 ? Quantity::whole(-1) : Quantity{}));
}

TEST_CASE("The exit of a rejected reversal is retried, at once and then with backoff") {
  Alone world;
  world.signal(1, "s1", hundred);
  world.fill_all(hundred);
  world.signal(-1, "s2", hundred);
  const IntentCreated closing = one<IntentCreated>(world.give_back(world.working(), "ORDER_REJECTED"));
  CHECK(closing.close == -world.state().position);
  CHECK(closing.open == Quantity{});
  const auto refused = world.give_back(world.working(), "ORDER_REJECTED");
  CHECK(all<IntentCreated>(refused).empty());
  const DeadlineSet later = one<DeadlineSet>(refused);
  world.now = later.at;
  CHECK(one<IntentCreated>(world.submit({DeadlineReached{later.target, later.name, later.at}})).close == closing.close);
  world.fill_all(hundred);
  CHECK(world.state().position == Quantity{});
  CHECK(world.orders.empty());  // the entry is not retried
}

TEST_CASE("An operator's flatten acts like a flat signal, until the next entry signal") {
  Alone world;
  world.signal(1, "s1", hundred);
  SECTION("with a position") {
    world.fill_all(hundred);
    const auto emitted = world.flatten();
    CHECK(one<IntentCreated>(emitted).reason == IntentReason::operator_command);
    CHECK(one<SignalForcedFlatHandled>(emitted).position == world.state().position);
    world.fill_all(hundred);
  }
  SECTION("with an open entry order") {
    world.fill(world.working(), Quantity::parse("0.3"), hundred);
    CHECK(one<IntentCancelRequested>(world.flatten()).intent == world.working());
    const IntentCreated closing = one<IntentCreated>(world.give_back(world.working(), "CANCELLED"));
    CHECK(closing.reason == IntentReason::operator_command);
    CHECK(closing.close == Quantity::parse("-0.3"));
    world.fill_all(hundred);
  }
  CHECK(world.state().position == Quantity{});
  CHECK(held_flat(world.state()));
  world.signal(1, "s2", hundred);
  CHECK(world.orders.size() == 1);
}

TEST_CASE("Flattening a flat or unknown subscription trades nothing") {
  Alone world;
  CHECK(one<SignalForcedFlatHandled>(world.flatten()).position == Quantity{});
  CHECK(world.submit({FlattenPositions{IdempotencyKey("g"), OperatorId("eve"), "why", {}, {SubscriptionId("bob-1")}}}).empty());
}
