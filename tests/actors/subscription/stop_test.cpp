// Tests of a subscription during halts (its own and those of others), after a rejected reversal, and when it is flattened.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);

// One investor with one subscription of 1000, which opens 1.0 at 100.
struct HaltableSubscription : World {
  HaltableSubscription() {
    deposit("ada", Money::whole(10'000), "d1");
    add("ada-1", "ada", Money::whole(1'000));
  }
  const Subscription::State& state() { return subscription("ada-1"); }
  const world::Order& order() {
    REQUIRE(orders.size() == 1);
    return orders.begin()->second;
  }
  IntentId open_intent_id() { return order().intent.intent; }
  std::vector<Message> flatten() {
    return submit({FlattenPositions{
        IdempotencyKey("f" + std::to_string(++flattened)), OperatorId("eve"), "why", {}, {SubscriptionId("ada-1")}}});
  }
  int flattened = 0;
};

}  // namespace

TEST_CASE("An entry that was cancelled for another subscription is resubmitted with its exact remainder and stop ratio") {
  HaltableSubscription world;
  world.signal(1, "s1", hundred, Ratio::parse("0.5"));
  const Quantity full_quantity = world.order().left;
  world.fill(world.open_intent_id(), Quantity::parse("0.3"), hundred);
  const IntentCreated resubmitted = one<IntentCreated>(world.give_back(world.open_intent_id(), "ASK_AGAIN"));
  CHECK(resubmitted.open == full_quantity - Quantity::parse("0.3"));
  CHECK(resubmitted.close == Quantity{});
  CHECK(resubmitted.target == full_quantity);
  CHECK(resubmitted.stop_loss_ratio == Ratio::parse("0.5"));
  world.fill_all(hundred);
  CHECK(world.state().position == full_quantity);
  CHECK(outstanding(world.state()) == Quantity{});
}

TEST_CASE("A reversal that is returned for a retry still exits before it enters") {
  HaltableSubscription world;
  world.signal(1, "s1", hundred);
  world.fill_all(hundred);
  const Quantity held = world.state().position;
  world.signal(-1, "s2", hundred);
  const Quantity ordered_quantity = world.order().left;
  world.fill(world.open_intent_id(), Quantity::parse("-0.2"), hundred);
  const IntentCreated resubmitted = one<IntentCreated>(world.give_back(world.open_intent_id(), "ASK_AGAIN"));
  CHECK(resubmitted.close == -(held - Quantity::parse("0.2")));
  CHECK(resubmitted.close + resubmitted.open == ordered_quantity + Quantity::parse("0.2"));
}

TEST_CASE("After a halt, the exit part of a returned intent is resubmitted, but the entry part is not") {
  HaltableSubscription world;
  world.signal(1, "s1", hundred);
  SECTION("an entry") { CHECK(all<IntentCreated>(world.give_back(world.open_intent_id(), "OPENINGS_STOPPED")).empty()); }
  SECTION("a reversal, a part of which was filled") {
    world.fill_all(hundred);
    world.signal(-1, "s2", hundred);
    world.fill(world.open_intent_id(), Quantity::parse("-0.2"), hundred);
    const IntentCreated exit_intent = one<IntentCreated>(world.give_back(world.open_intent_id(), "OPENINGS_STOPPED"));
    CHECK(exit_intent.close == -world.state().position);
    CHECK(exit_intent.open == Quantity{});
  }
}

TEST_CASE("A halt discards a signal that waits for an exit, but the next signal enters") {
  HaltableSubscription world;
  world.signal(1, "s1", hundred);
  world.fill_all(hundred);
  world.signal(0, "s2", hundred);
  world.signal(-1, "s3", hundred);
  const bool stopped = GENERATE(true, false);
  if (stopped) CHECK(world.submit({world.return_of(world.open_intent_id(), {}, "SIGNALS_STOPPED")}).empty());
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
  HaltableSubscription world;
  world.signal(1, "s1", hundred);
  const IntentId entry_id = world.open_intent_id();
  world.signal(0, "s2", hundred);
  world.submit({world.return_of(entry_id, {}, "SIGNALS_STOPPED")});
  const IntentCreated exit_intent = one<IntentCreated>(world.fill(entry_id, Quantity::whole(1), hundred));
  CHECK(exit_intent.reason == IntentReason::forced_flat);
  CHECK(exit_intent.close == Quantity::whole(-1));
}

TEST_CASE("A signal received while inactive does not enter after reactivation, but the next signal does") {
  HaltableSubscription world;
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
  CHECK(world.state().position == (next ? Quantity::whole(-1) : Quantity{}));
}

TEST_CASE("The exit of a rejected reversal is retried, at once and then with backoff") {
  HaltableSubscription world;
  world.signal(1, "s1", hundred);
  world.fill_all(hundred);
  world.signal(-1, "s2", hundred);
  const IntentCreated exit_intent = one<IntentCreated>(world.give_back(world.open_intent_id(), "ORDER_REJECTED"));
  CHECK(exit_intent.close == -world.state().position);
  CHECK(exit_intent.open == Quantity{});
  const auto refused = world.give_back(world.open_intent_id(), "ORDER_REJECTED");
  CHECK(all<IntentCreated>(refused).empty());
  const DeadlineSet later = one<DeadlineSet>(refused);
  world.now = later.at;
  CHECK(one<IntentCreated>(world.submit({DeadlineReached{later.target, later.name, later.at}})).close == exit_intent.close);
  world.fill_all(hundred);
  CHECK(world.state().position == Quantity{});
  CHECK(world.orders.empty());  // the entry is not retried
}

TEST_CASE("An operator's flatten acts like a flat signal, until the next entry signal") {
  HaltableSubscription world;
  world.signal(1, "s1", hundred);
  SECTION("with a position") {
    world.fill_all(hundred);
    const auto emitted = world.flatten();
    CHECK(one<IntentCreated>(emitted).reason == IntentReason::operator_command);
    CHECK(one<SignalForcedFlatHandled>(emitted).position == world.state().position);
    world.fill_all(hundred);
  }
  SECTION("with an open entry order") {
    world.fill(world.open_intent_id(), Quantity::parse("0.3"), hundred);
    CHECK(one<IntentCancelRequested>(world.flatten()).intent == world.open_intent_id());
    const IntentCreated exit_intent = one<IntentCreated>(world.give_back(world.open_intent_id(), "CANCELLED"));
    CHECK(exit_intent.reason == IntentReason::operator_command);
    CHECK(exit_intent.close == Quantity::parse("-0.3"));
    world.fill_all(hundred);
  }
  CHECK(world.state().position == Quantity{});
  CHECK(held_flat(world.state()));
  world.signal(1, "s2", hundred);
  CHECK(world.orders.size() == 1);
}

TEST_CASE("Flattening a flat or unknown subscription trades nothing") {
  HaltableSubscription world;
  CHECK(one<SignalForcedFlatHandled>(world.flatten()).position == Quantity{});
  CHECK(world.submit({FlattenPositions{IdempotencyKey("g"), OperatorId("eve"), "why", {}, {SubscriptionId("bob-1")}}}).empty());
}
