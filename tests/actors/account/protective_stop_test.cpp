// Tests of protective stops (stop-loss orders that rest at the broker), one for each rule. stop_history_test.cpp combines the
// rules at random.
#include "actors/rules/stop_level.hpp"
#include "tests/actors/account/long_with_stop.hpp"
#include "tests/actors/account/outside_trade.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE("The stop price is a multiple of the stop ratio away from the mark, rounded to the wider distance") {
  const auto level = [](std::int8_t direction, const char* mark, const char* ratio, const char* multiple) {
    StopTerms terms{{direction}, Ratio::parse(ratio), Ratio::parse(multiple)};
    set_stop_level(terms, Price::parse(mark), {});
    return terms.level ? stop_level_in_ticks(*terms.level, terms.direction, Price::parse("0.01")).text() : "none";
  };
  CHECK(level(1, "100.01", "0.05", "1") == "95");
  CHECK(level(-1, "100.01", "0.05", "2") == "110.02");
  CHECK(level(1, "-10.01", "0.1", "1") == "-11.02");
  CHECK(level(1, "100", "0.5", "2") == "none");
  CHECK(level(-1, "100", "0.5", "2") == "200");
}

TEST_CASE_METHOD(LongWithStop, "After a stop fills, its subscriptions stay flat until the next entry signal") {
  price("94", GENERATE(100, 30));
  wait(60);
  CHECK(position("a1") + position("a2") + resting() == "00");
  CHECK(pool.of("a1").missed->rule == RuleId("PROTECTIVE_STOP"));
  CHECK(rig.last<StopTriggered>().by == OperatorId("maria"));
  CHECK(pool.alerts("STOP_TRIGGERED") == 1);
  CHECK(pool.alerts("STOP_LOSS_CROSSED") == 0);
  signal("a", 1);
  CHECK(resting() == "sell 98 at 89.3");
}

TEST_CASE_METHOD(LongWithStop,
                 "Only an entry signal dated after the stop's fill reopens the position, in either order of arrival") {
  const bool is_later = GENERATE(false, true), arrives_first = GENERATE(false, true);
  rig.now = rig.now + 60 * ns_per_s;
  move_market(Price::whole(90));
  const Time decided = rig.now + (is_later ? 10 : -10) * ns_per_s;
  rig.now = rig.now + 60 * ns_per_s;
  if (!arrives_first) settle();
  submit(entry_decided_at(decided));
  wait(5);
  CHECK(resting() == (is_later ? "sell 98 at 85.5" : ""));
  CHECK(at_broker().text() == (is_later ? "98" : "0"));
}

TEST_CASE_METHOD(LongWithStop,
                 "A late subscriber gets the same stop level, and neither a repeated signal nor a new multiple moves it") {
  price("125");
  protect("a", "2");
  join("a3", 50);
  if (GENERATE(false, true))
    signal("a", 1);
  else
    submit(EnterLate{pool.key(), OperatorId("ada"), SubscriptionId("a3")});
  CHECK(resting() == "sell 140 at 95");
}

TEST_CASE_METHOD(LongWithStop, "Enabling protective stops covers an open position at once, and disabling them cancels the stop") {
  join("b1", 40);
  signal("b", 1, "0.1");
  price("110");
  protect("b");
  protect("a", "0");
  CHECK(resting() == "sell 40 at 90");
  price("93");
  CHECK(position("a1") == "70");
}

TEST_CASE_METHOD(LongWithStop, "A signal without a stop ratio places no stop") {
  SendSignal entry = signal_of("a", -1);
  entry.stop_loss_ratio.reset();
  submit(entry);
  CHECK(resting().empty());
  CHECK(rows().at(0).note == "the entry signal had no stop ratio");
}

TEST_CASE_METHOD(LongWithStop, "No entry is sent while the market is beyond the stop price") {
  price("94");
  submit(EnterLate{pool.key(), OperatorId("ada"), SubscriptionId("a1")});
  CHECK(released("STOP_LEVEL_CROSSED") == 1);
  CHECK(position("a1") == "0");
  price("96");
  CHECK(resting() == "sell 68 at 95");
}

TEST_CASE_METHOD(LongWithStop,
                 "Stop orders cover at most the net position, nearest level first, and the node monitors the remainder") {
  join("b1", 50);
  join("c1", 80);
  protect("b");
  signal("b", 1, "0.02");
  signal("c", -1);
  CHECK(resting() == "sell 20 at 95, sell 50 at 98");
  CHECK(rows().at(0).resting.text() + ' ' + rows().at(0).watched.text() == "14 56");
  price("95");
  CHECK(at_broker().text() + resting() == "-80");
  CHECK(rig.last<IntentCreated>().reason == IntentReason::protective_stop);
  CHECK(rig.last<IntentCreated>().by == OperatorId("maria"));
}

TEST_CASE_METHOD(LongWithStop, "A stop that triggers during its cancel replaces the exit, and a reversal still enters") {
  const int direction = GENERATE(0, -1);
  input(signal_of("a", direction));
  move_market(Price::whole(95), GENERATE(100, 40));
  wait(5);
  CHECK(at_broker().text() == (direction == 0 ? "0" : "-98"));
  CHECK(resting() == (direction == 0 ? "" : "buy 98 at 105"));
}

TEST_CASE_METHOD(LongWithStop, "The stop price is computed from the close that caused the signal, not from a later quote") {
  signal("a", 0);
  const Time decided = rig.now;
  const bool splits = GENERATE(false, true), is_instructed_later = GENERATE(false, true);
  if (is_instructed_later) protect("a", "0");
  if (splits) split(2, 1);
  price(splits ? "55" : "110");
  const SendSignal entry = entry_decided_at(decided);
  input(SignalPriced{entry.key, entry.source, product, Price::whole(100), decided});
  submit(entry);
  protect("a");
  CHECK(stops().at(0).stop.text() == (splits ? "47.5" : "95"));
}

TEST_CASE("A crossed stop distance raises only an info alert, because the source may be about to exit") {
  ProtectedAccount account;
  account.join("a1", 10);
  account.signal("a", 1);
  account.price("94");
  REQUIRE(account.pool.alerts("STOP_LOSS_CROSSED") == 1);
  CHECK(account.rig.last<AlertTriggered>().severity == Severity::info);
}

TEST_CASE_METHOD(LongWithStop, "A stop is restored if the exit is rejected") {
  rejects_orders = "no";
  signal("a", 0);
  CHECK(rig.all<OrderRejected>().size() == 1);
  CHECK(resting() == "sell 100 at 95");
}

TEST_CASE_METHOD(LongWithStop, "A stop cancelled for an entry is restored at once if the risk check denies that entry") {
  blocks_opposite = GENERATE(false, true);  // otherwise, a short entry conflicts by reducing the net position
  report_broker_terms();
  report_instrument(0);
  join("b1", 40);
  RiskLimits limits;
  limits.order_quantity_max = Quantity::whole(10);
  if (GENERATE(false, true))
    submit(HaltTrading{pool.key(), OperatorId("ada"), "test"});
  else
    submit(ChangeLimits{pool.key(), OperatorId("ada"), limits, {}, {"order_quantity_max"}});
  input(signal_of("b", blocks_opposite ? 1 : -1));
  REQUIRE(take_request());
  REQUIRE(resting().empty());
  SECTION("the price stays") {
    settle();
    CHECK(position("b1") + ' ' + resting() == "0 sell 100 at 95");
  }
  SECTION("the price crosses the level meanwhile") {
    price("94");
    CHECK(at_broker().text() + resting() == "0");
  }
}

TEST_CASE_METHOD(LongWithStop, "While a stop's cancel is unconfirmed, only the quantity that the stop does not cover is sold") {
  join("c1", 5);
  signal("c", 1);
  report_broker_terms();
  report_instrument(40);
  REQUIRE(resting() == "sell 80 at 95");
  ignores_cancels = true;
  signal("a", 0);
  signal("c", 0);
  wait(20);
  CHECK(at_broker().text() == "80");
  CHECK(released("STOP_CANCEL_PENDING") == 2);
  ignores_cancels = false;
  wait(120);
  CHECK(at_broker().text() + resting() == "0");
}

TEST_CASE_METHOD(LongWithStop, "If a stop blocks opposite orders, it is cancelled for a market entry but not for a limit entry") {
  blocks_opposite = true;
  report_instrument(0);
  join("b1", 10, EntryTerms{OrderType::limit, 0, 0, 60'000});
  signal("b", 1);
  CHECK(released("STOP_CONFLICT") == 1);
  CHECK(rig.all<OrderCancelCommanded>().empty());
  join("c1", 10);
  signal("c", 1);
  CHECK(position("c1") + ' ' + resting() == "10 sell 100 at 95");
}

TEST_CASE_METHOD(LongWithStop, "The node exits if a crossed stop does not fill, unless the price is an unconfirmed jump") {
  submit(ShardStarted{"node", "test", rig.now, 0, newest_rules, true});
  price("10", 0);
  wait(20);
  CHECK_FALSE(rig.all<StopLevelCrossed>().empty());
  CHECK(rig.all<StopTriggered>().empty());
  price("100");
  wait(60);
  price("94", 0);
  wait(14);
  CHECK(at_broker().text() == "100");
  wait(2);
  CHECK(at_broker().text() + resting() == "0");
}

TEST_CASE_METHOD(LongWithStop, "A crossed stop still has 15 seconds to fill if the clock is set back") {
  wait(7'200);
  price("94", 0);
  rig.now = rig.now + -3'600 * ns_per_s;
  submit(ShardStarted{"node", "test", rig.now, 0, newest_rules, true, 3'600 * ns_per_s});
  CHECK(rig.state<NettingBook>(product.text()).protection->stops.at(0).crossed_at == rig.now);
  wait(14);
  CHECK(at_broker().text() == "100");
  wait(2);
  CHECK(at_broker().text() + resting() == "0");
}

TEST_CASE_METHOD(LongWithStop, "A price from before the entry triggers no stop") {
  wait(60);
  submit(MarkCaptured{product, Price::whole(90), "test", rig.now + -ns_per_day, {}});
  wait(60);
  CHECK(rig.all<StopLevelCrossed>().size() == 1);
  CHECK(resting() == "sell 100 at 95");
}

TEST_CASE_METHOD(LongWithStop, "A split that is not booked yet neither renews nor triggers a stop") {
  submit(rig.venue.cancel(stops().at(0).order, rig.now));
  rig.venue.trade_behind_our_back(product, Quantity::whole(25));
  price("80");
  submit(RequestReconciliation{pool.key(), "operator"});
  wait(120);
  CHECK(position("a1") + resting() == "70");
}

TEST_CASE_METHOD(LongWithStop, "A stop shrinks by a withdrawal, and by an unassigned trade") {
  submit(WithdrawFunds{pool.key(), InvestorId("a1"), Money::whole(1'950), true});
  CHECK(resting() == "sell 80 at 95");
  submit(outside_trade(rig.venue, AccountId(rig.shard()), product, Quantity::whole(-30), Price::whole(100), {}, rig.now));
  CHECK(resting() == "sell 50 at 95");
}

TEST_CASE_METHOD(LongWithStop, "A split, a spin-off and its reversal adjust the stop price") {
  split(2, 1);
  wait(1);
  CHECK(resting() == "sell 200 at 47.5");
  const AccountFact spin_off{.kind = FactKind::spin_off,
                             .effective_at = rig.now,
                             .product = product,
                             .rate = Ratio::parse("0.1"),
                             .price = Price::whole(10),
                             .new_shares = 1,
                             .old_shares = 2,
                             .into = define("Q", 10)};
  submit(BookFact{pool.key(), OperatorId("ada"), spin_off});
  CHECK(resting() == "sell 200 at 42.5");
  submit(ReverseFact{pool.key(), OperatorId("ada"), rig.last<PositionsConverted>().fact, "a mistake"});
  CHECK(resting() == "sell 200 at 47.5");
}

TEST_CASE_METHOD(LongWithStop, "A contract roll keeps the stop distance, and does not reopen a stopped-out position") {
  const bool is_stopped = GENERATE(false, true);
  price(is_stopped ? "90" : "125");
  const auto roll = [&](int direction) {
    SendSignal part = signal_of("a", direction);
    part.roll = true;
    submit(part);
  };
  roll(0);
  product = define("Q", 250);
  for (const char* name : {"a1", "a2"}) {
    ChangeSubscription move = pool.change(name, {});
    move.product = product;
    submit(move);
  }
  roll(1);
  CHECK(resting() == (is_stopped ? "" : "sell 48 at 190"));
}

TEST_CASE_METHOD(LongWithStop, "A stopped-out subscription frees its position slot in its group") {
  const ProductId other = define("Q", 100);
  submit(DepositFunds{pool.key(), InvestorId("gina"), Money::whole(5'000)});
  submit(AddGroup{pool.key(),
                  GroupId("g"),
                  InvestorId("gina"),
                  SignalSourceId("g"),
                  {product, other},
                  Money::whole(5'000),
                  1,
                  pool.subscription("g", 0).terms});
  protect("g");
  signal("a", 0);
  signal("g", 1);
  wait(5);
  CHECK(resting() == "sell 50 at 95");
  price("90");
  product = other;
  signal("g", 1);
  wait(5);
  CHECK(resting() == "sell 44 at 95");
}
