// Tests of dust: the fraction of a lot that remains after a fee in kind. Dust has an owner, but does not count as a position.
#include "actors/subscription/completed_lot.hpp"
#include "messages/codes.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);

template <class Event>
bool has_event(const std::vector<Message>& messages) {
  return std::ranges::any_of(messages, [](const Message& message) { return std::holds_alternative<Event>(message); });
}

// The venue has refused the exit of Ada's whole position as too small.
struct RefusedExit {
  World world;
  std::vector<Message> after_refusal;
  bool splits_end_dust = true;  // false in the splits that older rules recorded

  RefusedExit() {
    world.deposit("ada", Money::whole(1'000), "d1");
    world.add("ada-1", "ada", Money::whole(1'000));
    const IntentCreated entry_intent = one<IntentCreated>(enter("k1"));
    fill(entry_intent, entry_intent.open, "x1");
    const IntentCreated exit_intent = one<IntentCreated>(world.signal(0, "k2", hundred));
    after_refusal = world.submit({IntentsReturned{
        {product, BatchKind::shared, 2}, RuleId("NOTIONAL_BELOW_MINIMUM"), "", {{exit_intent.intent, exit_intent.close}}, 2}});
  }
  const Subscription::State& ada() { return world.subscription("ada-1"); }
  std::vector<Message> enter(const char* key, std::optional<EntryWindow> window = {}) {
    const SendSignal signal{IdempotencyKey(key), source, product, Direction{1}, Ratio::parse("0.5"), false, window};
    return world.submit({MarkCaptured{product, hundred, "sim", world.now, {}}, signal});
  }
  void fill(const IntentCreated& intent, Quantity quantity, const char* execution) {
    FillSplit event;
    event.batch = {product, BatchKind::shared, intent.intent.number};
    event.execution = ExecutionId(execution);
    event.price = hundred;
    event.quantity = quantity;
    event.rows = {world.row_of(intent, quantity, hundred, {})};
    world.submit({event});
  }
  std::vector<Message> reach(const DeadlineSet& deadline) {
    return world.submit({DeadlineReached{deadline.target, deadline.name, deadline.at}});
  }
  std::vector<Message> split(std::int64_t new_shares, std::int64_t old_shares, bool reversal = false) {
    PositionsConverted event;
    event.product = product;
    event.new_shares = new_shares;
    event.old_shares = old_shares;
    const Quantity after = Quantity::from_units(ada().position.units() * new_shares / old_shares);
    event.rows = {{InvestorId("ada"), SubscriptionId("ada-1"), ada().position, after}};
    event.ends_dust = splits_end_dust;
    event.reversal = reversal;
    event.at = world.now;
    return world.submit({event});
  }
  // Another entry is filled, and its exit fails once. Returns the deadline of the retry.
  DeadlineSet fail_another_exit() {
    const IntentCreated entry_intent = one<IntentCreated>(enter("k3"));
    fill(entry_intent, entry_intent.open, "x2");
    return one<DeadlineSet>(world.give_back(one<IntentCreated>(world.signal(0, "k4", hundred)).intent));
  }
};

}  // namespace

TEST_CASE("Dust stays with its subscription, and the next signal enters as if flat") {
  World world;
  world.deposit("ada", Money::whole(1'000), "d1");
  world.add("ada-1", "ada", Money::whole(1'000));
  const IntentCreated entry_intent = one<IntentCreated>(world.signal(1, "k1", hundred, Ratio::parse("0.5")));
  const Quantity fee_in_kind = Quantity::parse("0.002");
  const auto fill = [&](const IntentCreated& intent, Quantity quantity, const char* execution) {
    FillSplit split;
    split.batch = {product, BatchKind::shared, intent.intent.number};
    split.order = ClientOrderId(execution);
    split.execution = ExecutionId(execution);
    split.price = hundred;
    split.quantity = quantity;
    split.rows = {world.row_of(intent, quantity, hundred, {})};
    world.submit({split});
  };
  const auto give_back = [&](const IntentCreated& intent, Quantity unfilled_quantity, const char* rule) {
    return world.submit({IntentsReturned{{product, BatchKind::shared, intent.intent.number},
                                         RuleId(rule),
                                         "",
                                         {{intent.intent, unfilled_quantity}},
                                         intent.intent.number}});
  };
  fill(entry_intent, entry_intent.open - fee_in_kind, "x1");
  give_back(entry_intent, fee_in_kind, "KEPT_AS_FEE");
  CHECK(outstanding(world.subscription("ada-1")) == Quantity{});
  CHECK(held(world.subscription("ada-1")) == entry_intent.open - fee_in_kind);

  const IntentCreated exit_intent = one<IntentCreated>(world.signal(0, "k2", hundred));
  CHECK(exit_intent.close == fee_in_kind - entry_intent.open);
  const Quantity lot = Quantity::parse("0.1");
  const Quantity lots = Quantity::from_units(exit_intent.close.units() / lot.units() * lot.units());
  fill(exit_intent, lots, "x2");
  CHECK(give_back(exit_intent, exit_intent.close - lots, "FILLED").size() == 1);  // the remainder is not retried
  const Quantity dust = world.subscription("ada-1").position;
  CHECK(dust > Quantity{});
  CHECK(dust < lot);
  CHECK(held(world.subscription("ada-1")) == Quantity{});

  const IntentCreated second_entry = one<IntentCreated>(world.signal(1, "k3", hundred, Ratio::parse("0.5")));
  CHECK(second_entry.close == Quantity{});
  CHECK(second_entry.open > Quantity{});
}

TEST_CASE_METHOD(RefusedExit, "A remainder below the venue's minimum notional is dust too") {
  CHECK(held(ada()) == Quantity{});
  CHECK_FALSE(has_event<DeadlineSet>(after_refusal));
  CHECK(one<IntentCreated>(enter("k3")).close == Quantity{});
}

TEST_CASE_METHOD(RefusedExit, "A fraction that a split makes a whole lot is sold a minute later") {
  CHECK_FALSE(has_event<DeadlineSet>(split(2, 1)));  // its value is still below the minimum
  CHECK_FALSE(has_event<DeadlineSet>(split(1, 10'000)));
  REQUIRE(ada().position < ada().lot);
  const std::vector<Message> emitted = split(10'000, 1);
  CHECK_FALSE(has_event<AlertTriggered>(emitted));
  CHECK(held(ada()) != Quantity{});
  CHECK_FALSE(has_event<EntryDeferred>(emitted));  // the product's timer could end the wait early
  CHECK(one<DeadlineSet>(emitted).at >= world.now + 60 * ns_per_s);
  CHECK(one<IntentCreated>(reach(one<DeadlineSet>(emitted))).close == -ada().position);
}

TEST_CASE_METHOD(RefusedExit, "Dust stays dust after a split that older rules recorded, so an upgrade does not sell it") {
  splits_end_dust = false;
  split(1, 10'000);
  CHECK_FALSE(has_event<DeadlineSet>(split(10'000, 1)));
  CHECK(ada().position == Quantity::whole(2));  // as entered: 10 % of 1,000 at risk, with a stop 50 below the price
  CHECK(held(ada()) == Quantity{});
  CHECK_FALSE(has_event<IntentCreated>(world.submit({ShardStarted{"node", "test", world.now}})));
  CHECK(one<IntentCreated>(enter("k3")).close == Quantity{});
}

TEST_CASE_METHOD(RefusedExit,
                 "An undo that leaves an unsold position below a lot makes it dust, unless older rules recorded it") {
  splits_end_dust = GENERATE(true, false);
  fail_another_exit();
  split(1, 10'000, true);
  REQUIRE(ada().position > Quantity{});
  CHECK(held(ada()) == (splits_end_dust ? Quantity{} : ada().position));
}

TEST_CASE_METHOD(RefusedExit, "An undone split leaves dust again, and the lot of the corrected split is sold") {
  split(1, 10'000);
  const DeadlineSet mistaken_sale = one<DeadlineSet>(split(10'000, 1));
  split(1, 10'000, true);
  CHECK(held(ada()) == Quantity{});
  if (GENERATE(false, true)) CHECK_FALSE(has_event<IntentCreated>(reach(mistaken_sale)));
  const DeadlineSet sale = one<DeadlineSet>(split(5'000, 1));
  CHECK(one<IntentCreated>(reach(sale)).close == -ada().position);
}

TEST_CASE_METHOD(RefusedExit, "A rejected sale of a completed lot raises an alert, also if an earlier exit was retried") {
  world.give_back(one<IntentCreated>(reach(fail_another_exit())).intent, "NOTIONAL_BELOW_MINIMUM");
  split(1, 10'000);
  REQUIRE(held(ada()) == Quantity{});
  REQUIRE(ada().flat_retries > 0);
  PositionsConverted pooled;
  pooled.kind = FactKind::cash_in_lieu;
  pooled.product = product;
  pooled.price = pooled.mark = hundred;
  pooled.rows = {{InvestorId("ada"), SubscriptionId("ada-1"), ada().position, ada().lot}};
  pooled.rows[0].cash = -notional(hundred, ada().lot - ada().position, 1);
  const std::vector<Message> emitted = GENERATE(false, true) ? world.submit({pooled}) : split(10'000, 1);
  const IntentCreated sale = one<IntentCreated>(reach(one<DeadlineSet>(emitted)));
  CHECK(sale.close == -ada().position);
  CHECK(has_event<AlertTriggered>(world.give_back(sale.intent)));
}

TEST_CASE_METHOD(RefusedExit, "The wait for a lot's sale ends with the lot, and does not begin while an exit is open") {
  split(1, 10'000);
  const DeadlineSet sale = one<DeadlineSet>(split(10'000, 1));
  REQUIRE(wishes::awaits_lot_sale(ada()));
  if (GENERATE(false, true)) {
    reach(sale);
    split(1, 10'000);
    CHECK(one<DeadlineSet>(split(10'000, 1, true)).name != sale.name);
  } else {
    DriftResolved sold_by_hand;
    sold_by_hand.resolution = DriftResolution::assigned;
    sold_by_hand.product = product;
    sold_by_hand.quantity = -ada().position;
    sold_by_hand.price = hundred;
    sold_by_hand.subscription = SubscriptionId("ada-1");
    world.submit({sold_by_hand});
  }
  CHECK_FALSE(wishes::awaits_lot_sale(ada()));
}

TEST_CASE_METHOD(RefusedExit, "An exit continues after the undo of a split that had rounded its position to zero") {
  const DeadlineSet retry = fail_another_exit();
  const Quantity position = ada().position;
  const auto convert = [&](Quantity after, bool reversal) {
    PositionsConverted event;
    event.product = product;
    (reversal ? event.new_shares : event.old_shares) = 10'000;
    event.rows = {{InvestorId("ada"), SubscriptionId("ada-1"), ada().position, after}};
    event.ends_dust = true;
    event.reversal = reversal;
    return world.submit({event});
  };
  convert({}, false);
  REQUIRE(ada().position == Quantity{});
  reach(retry);
  const DeadlineSet sale = one<DeadlineSet>(convert(position, true));
  CHECK(one<IntentCreated>(reach(sale)).close == -position);
}

TEST_CASE_METHOD(RefusedExit, "A split completes a lot if a cancelled entry is too old to be renewed") {
  split(1, 10'000);
  const IntentCreated entry_intent = one<IntentCreated>(enter("k3", EntryWindow{world.now, world.now + ns_per_day}));
  world.give_back(entry_intent.intent, "ORDER_CANCELED");
  world.now = world.now + 8 * ns_per_day;
  CHECK_FALSE(has_event<EntryDeferred>(split(10'000, 1)));
  CHECK(held(ada()) == ada().position);
  CHECK(one<IntentCreated>(world.signal(0, "k4", hundred)).close == -ada().position);
}

TEST_CASE_METHOD(RefusedExit, "A split that was booked the wrong way round and undone leaves a partial entry its position") {
  const IntentCreated entry_intent = one<IntentCreated>(enter("k3", EntryWindow{world.now, world.now + ns_per_day}));
  fill(entry_intent, Quantity::whole(1), "x2");
  world.submit({world.return_of(entry_intent.intent, entry_intent.open - Quantity::whole(1), "ORDER_CANCELED")});
  const Quantity position = held(ada());
  REQUIRE(position > Quantity{});
  split(1, 10'000);
  split(10'000, 1, true);
  CHECK(held(ada()) == position);
}

TEST_CASE_METHOD(RefusedExit, "Dust does not replace an entry that the broker has cancelled for a split") {
  split(1, 10'000);
  const IntentCreated entry_intent = one<IntentCreated>(enter("k3", EntryWindow{world.now, world.now + ns_per_day}));
  world.give_back(entry_intent.intent, "ORDER_CANCELED");
  const bool completes_lot = GENERATE(false, true);
  CHECK(one<EntryDeferred>(split(completes_lot ? 10'000 : 2, 1)).obstacle == Code::STOCK_SPLIT);
  CHECK((ada().position >= ada().lot) == completes_lot);
  CHECK(held(ada()) == Quantity{});
}

TEST_CASE_METHOD(RefusedExit,
                 "A lot that a split completes takes the signal's stop ratio, and does not replace a waiting entry") {
  split(1, 10'000);
  const IntentCreated entry_intent = one<IntentCreated>(enter("k3", EntryWindow{world.now, world.now + ns_per_day}));
  const bool waits = GENERATE(false, true);
  world.give_back(entry_intent.intent, waits ? "MARKET_CLOSED" : "ORDER_REJECTED");
  REQUIRE(ada().pending.has_value() == waits);
  split(10'000, 1);
  CHECK((held(ada()) == Quantity{}) == waits);
  if (!waits) CHECK(ada().stop_loss_ratio == Ratio::parse("0.5"));
}
