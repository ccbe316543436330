// Account-level tests of pending entries, which are retried after a temporary denial, and of an operator's late entries.
#include <functional>

#include "tests/actors/groups/entry_account.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE("Entries denied before the first reconciliation survive a restart, and share one order at the new price") {
  EntryAccount account;
  AddSubscription second = account.subscription("A", 5'000);
  second.subscription = SubscriptionId("A2");
  account.submit(second);
  account.restart();
  account.rig.submit(account.timed("A", 1));
  account.rig.advance(100 * ns_per_s);
  CHECK(account.rig.last<RiskRejected>().rule.text() == "NOT_RECONCILED");
  account.restart();
  account.rig.market[ProductId("A")].mark = Price::whole(125);
  account.settle();  // no time passes
  CHECK(account.position("A") == "80");
  CHECK(account.position("A2") == "40");
  CHECK(account.orders() == 1);
  account.check_books();
}

TEST_CASE("Retries back off and raise no REJECT_RATE alert, and the expiry raises one alert") {
  EntryAccount account;
  account.submit(account.subscription("B", 5'000));
  account.restart();
  for (const char* product : {"A", "B"}) account.rig.submit(account.timed(product, 1, 3'600));
  account.rig.advance(3'599 * ns_per_s);
  CHECK(account.rig.all<RiskRejected>().size() == 2 * 12);
  CHECK(account.alerts("ENTRY_EXPIRED") == 0);
  account.rig.advance(2 * ns_per_s);
  account.wait_seconds(3'600);
  CHECK(account.alerts("ENTRY_EXPIRED") == 2);
  CHECK(account.alerts("REJECT_RATE") == 0);
  CHECK(account.orders() == 0);
}

TEST_CASE("An entry without a price is made when the first price arrives") {
  EntryAccount account;
  account.submit(EntryAccount::share("D"));
  account.submit(account.subscription("D", 1'000));
  account.submit(account.timed("D", 1));
  account.wait_seconds(600);
  CHECK(account.released_for() == "MARK_MISSING");
  account.price("D", "50");
  CHECK(account.position("D") == "20");
}

TEST_CASE("A rejected entry is retried only if the cause is temporary and its signal has a retry window") {
  const auto position_after = [](const char* text, bool has_window) {
    EntryAccount account;
    SendSignal signal = account.timed("A", 1);
    if (!has_window) signal.window.reset();
    account.rig.submit(signal);
    account.rig.submit(account.rig.venue.reject(account.take_order(), account.rig.now, text));
    account.wait_seconds(1);
    return account.position("A");
  };
  CHECK(position_after("RATE_LIMITED: slow down", true) == "100");
  CHECK(position_after("BROKER_UNAVAILABLE: 503", true) == "100");
  CHECK(position_after("MARKET_CLOSED: holiday", true) == "100");
  CHECK(position_after("RATE_LIMITED: slow down", false) == "0");
  CHECK(position_after("DRY_RUN: not sent", true) == "0");
  CHECK(position_after("insufficient balance", true) == "0");
}

TEST_CASE("An order in doubt is not retried") {
  EntryAccount account;
  account.rig.submit(account.timed("A", 1));
  account.rig.submit(OrderSendReported{account.take_order(), SendOutcome::ambiguous, "BROKER_UNAVAILABLE: timeout"});
  account.rig.advance(600 * ns_per_s);
  CHECK(account.rig.all<IntentCreated>().size() == 1);
}

TEST_CASE("A partly filled entry is completed to the smaller of its old and its new size") {
  for (const auto& [price, position] : {std::pair{"50", "100"}, {"200", "70"}}) {
    EntryAccount account;
    account.rig.submit(account.timed("A", 1));
    const ClientOrderId order = account.take_order();
    account.fill(order, Quantity::whole(40));
    ExecutionReported cancelled = account.rig.venue.cancel(order, account.rig.now);
    cancelled.text = "BROKER_UNAVAILABLE: the second part was not sent";
    account.submit(cancelled);
    account.price("A", price);
    account.wait_seconds(1);
    CHECK(account.position("A") == position);
    account.check_books();
  }
}

TEST_CASE("A pending entry is sent when the market opens, unless it was cancelled or has expired") {
  const auto position_after = [](const std::function<void(EntryAccount&)>& action) {
    EntryAccount account;
    account.defer_long();
    account.wait_seconds(600);
    action(account);
    account.set_open("A", true);
    std::string position = account.position("A");
    account.wait_seconds(90'000);
    CHECK(account.position("A") == position);
    CHECK(account.alerts("ENTRY_EXPIRED") == 0);
    account.check_books();
    return position;
  };
  CHECK(position_after([](EntryAccount&) {}) == "100");
  CHECK(position_after([](EntryAccount& a) { a.withdraw("10", false); }) == "100");
  CHECK(position_after([](EntryAccount& a) { a.submit(a.timed("A", 1)); }) == "100");
  CHECK(position_after([](EntryAccount& a) { a.submit(a.timed("A", -1)); }) == "-100");
  CHECK(position_after([](EntryAccount& a) { a.signal("A", 0); }) == "0");
  CHECK(position_after([](EntryAccount& a) { a.halt_and_resume({}); }) == "0");
  CHECK(position_after([](EntryAccount& a) { a.halt_and_resume({ScopeKind::investor, a.ann.symbol()}); }) == "0");
  CHECK(position_after([](EntryAccount& a) {
          a.submit(FlattenPositions{a.key(), a.ada, "test", {}, {SubscriptionId("A")}});
        }) == "0");
  CHECK(position_after([](EntryAccount& a) { a.withdraw("10", true); }) == "100");
  CHECK(position_after([](EntryAccount& a) { a.withdraw("30000", true); }) == "0");
  CHECK(position_after([](EntryAccount& a) { a.limit_open_positions(0); }) == "0");
  CHECK(position_after([](EntryAccount& a) {
          a.set_active(false);
          a.set_active(true);
        }) == "0");
}

TEST_CASE("A reversal exits at once, and its denied entry follows when the exit has filled") {
  EntryAccount account;
  account.signal("A", 1);
  account.restart();
  account.unfilled = {"A"};
  account.submit(account.timed("A", -1));
  account.wait_seconds(600);
  CHECK(account.orders() == 2);
  account.unfilled.clear();
  account.settle();
  CHECK(account.position("A") == "-100");
  account.check_books();
}

TEST_CASE("The end of a reversal's exit does not revive the expired entry of a repeated signal") {
  for (const std::int64_t seconds : {30, 120}) {
    EntryAccount account;
    account.signal("A", 1);
    account.restart();
    account.unfilled = {"A"};
    account.submit(account.timed("A", -1, 60));
    account.submit(account.timed("A", -1, 60));
    account.wait_seconds(seconds);
    account.unfilled.clear();
    account.settle();
    CHECK(account.position("A") == (seconds < 60 ? "-100" : "0"));
    CHECK(account.alerts("ENTRY_EXPIRED") == (seconds < 60 ? 0 : 1));
  }
}

TEST_CASE("A reversal that arrives after its expiry only exits") {
  EntryAccount account;
  account.signal("A", 1);
  account.submit(account.timed("A", -1, -1));
  CHECK(account.position("A") == "0");
  CHECK(account.alerts("ENTRY_EXPIRED") == 1);
}

TEST_CASE("A halt cancels a queued reversal's entry, but not its exit") {
  EntryAccount account;
  account.rig.submit(account.timed("A", 1));
  const ClientOrderId order = account.take_order();
  account.rig.submit(account.timed("A", -1));
  account.rig.submit(HaltTrading{account.key(), account.ada, "test"});
  account.rig.to_venue.clear();  // the cancel comes too late
  account.fill(order, Quantity::whole(100));
  account.settle();
  CHECK(account.position("A") == "0");
}

TEST_CASE("A roll moves a pending entry to the next contract, unless a halt comes in between") {
  for (const bool halts : {false, true}) {
    EntryAccount account;
    account.defer_long();
    account.submit(SendSignal{account.key(), account.source, ProductId("A"), {}, {}, true});
    if (halts) account.halt_and_resume({});
    account.submit(
        ChangeSubscription{account.key(), SubscriptionId("A"), account.ann, EntryAccount::terms(), {}, ProductId("B")});
    account.submit(SendSignal{account.key(), account.source, ProductId("B"), {1}, {}, true});
    CHECK(account.position("A") == (halts ? "0" : "100"));
  }
}

TEST_CASE("A group's member keeps its slot and its capital for four days") {
  for (const std::int64_t hours : {95, 97}) {
    EntryAccount account;
    account.add_group();
    account.set_open("B", false);
    account.signal("B", 1);
    account.wait_seconds(hours * 3'600);
    account.signal("C", 1);
    account.wait_seconds(2);
    account.set_open("B", true);
    CHECK(account.position("g.B") == (hours < 96 ? "100" : "0"));
    CHECK(account.position("g.C") == (hours < 96 ? "0" : "100"));
    CHECK(account.alerts("ENTRY_EXPIRED") == (hours < 96 ? 0 : 1));
  }
}

TEST_CASE("A halt that is lifted during the wait for a slot still cancels the entry") {
  EntryAccount account;
  account.add_group();
  account.signal("B", 1);
  account.wait_seconds(2);
  account.unfilled = {"B"};
  account.signal("B", 0);
  account.signal("C", 1);
  account.wait_seconds(2);
  account.halt_and_resume({});
  account.unfilled.clear();
  account.wait_seconds(2);
  CHECK(account.position("g.B") == "0");
  CHECK(account.position("g.C") == "0");
  account.submit(EnterLate{account.key(), account.ada, SubscriptionId("g.C")});
  account.wait_seconds(2);
  CHECK(account.position("g.C") == "100");
  account.check_books();
}

TEST_CASE("A late entry uses the source's direction and stop ratio at the current price, and only once per key") {
  EntryAccount account;
  account.signal("B", -1, "0.5");
  AddSubscription joins = account.subscription("B", 10'000);
  joins.terms.risk_fraction = Ratio::parse("0.1");
  account.submit(joins);
  account.price("B", "80");
  const EnterLate command{account.key(), account.ada, joins.subscription};
  CHECK(account.submit(command).empty());
  CHECK(account.position("B") == "-25");
  CHECK(account.submit(EnterLate{account.key(), account.ada, joins.subscription}) == "ALREADY_ENTERED");
  account.submit(FlattenPositions{account.key(), account.ada, "test", {}, {joins.subscription}});
  CHECK(account.submit(command).empty());
  CHECK(account.position("B") == "0");

  CHECK(account.submit(EnterLate{account.key(), account.ada, SubscriptionId("A")}) == "SOURCE_FLAT");
  CHECK(account.submit(EnterLate{account.key(), account.ada, SubscriptionId("nobody")}) == "UNKNOWN_SUBSCRIPTION");
  CHECK(account.submit(EnterLate{account.key(), {}, joins.subscription}) == "OPERATOR_MISSING");
  CHECK(account.submit(EnterLate{account.key(), account.ada, joins.subscription, INT64_MAX}) == "WAIT_OUT_OF_RANGE");
  account.set_active(false);
  CHECK(account.submit(EnterLate{account.key(), account.ada, SubscriptionId("A")}) == "INACTIVE");
  account.check_books();
}

TEST_CASE("A flood of reports that the obstacle has gone causes at most one retry a minute") {
  EntryAccount account;
  account.restart();
  account.rig.to_venue.clear();  // the broker does not respond
  account.submit(account.timed("A", 1));
  for (int report = 0; report < 30; ++report) account.set_open("A", true);
  CHECK(account.rig.all<EntriesDue>().size() == 8);
  account.rig.advance(60 * ns_per_s);
  CHECK(account.rig.all<EntriesDue>().size() == 9);
}

TEST_CASE("Exits and reversals that meet a closed market share one order at the open") {
  for (const std::int8_t direction : {std::int8_t{0}, std::int8_t{-1}}) {
    EntryAccount account;
    AddSubscription second = account.subscription("A", 5'000);
    second.subscription = SubscriptionId("A2");
    account.submit(second);
    account.signal("A", 1);
    account.set_open("A", false);
    account.submit(account.timed("A", direction));
    account.wait_seconds(3'600);
    CHECK(account.rig.all<EntriesDue>().size() == 12);
    account.set_open("A", true);
    CHECK(account.position("A") == (direction == 0 ? "0" : "-100"));
    CHECK(account.position("A2") == (direction == 0 ? "0" : "-50"));
    account.wait_seconds(3'600);
    CHECK(account.orders() == 2);
    account.check_books();
  }
}

TEST_CASE("An entry that is queued behind an open exit expires too") {
  for (const std::int64_t seconds : {59, 61}) {
    EntryAccount account;
    account.signal("A", 1);
    account.unfilled = {"A"};
    account.signal("A", 0);
    account.submit(account.timed("A", 1, 60));
    account.wait_seconds(seconds);
    account.unfilled.clear();
    account.settle();
    CHECK(account.position("A") == (seconds < 60 ? "100" : "0"));
    CHECK(account.alerts("ENTRY_EXPIRED") == (seconds < 60 ? 0 : 1));
  }
}

TEST_CASE("If a halt cancels an entry whose order was lost, the halt is listed as the reason") {
  EntryAccount account;
  account.rig.submit(account.timed("A", 1));
  const ClientOrderId order = account.take_order();
  account.rig.submit(HaltTrading{account.key(), account.ada, "test", {}});
  account.reject_as_lost(order);
  CHECK(account.rig.last<IntentReleased>().rule.text() == "ORDER_REJECTED");
  CHECK(account.of("A").missed->reason.starts_with("a halt"));
}

TEST_CASE("An exit that waits for the open raises an alert only if it is rejected then") {
  EntryAccount account;
  account.signal("A", 1);
  account.set_open("A", false);
  account.signal("A", 0);
  CHECK(account.alerts("FORCED_FLAT_UNFILLED") == 0);
  account.rejected = {"A"};
  account.set_open("A", true);
  account.wait_seconds(10);
  CHECK(account.rig.last<AlertTriggered>().severity == Severity::critical);
  CHECK(account.alerts("FORCED_FLAT_UNFILLED") == 1);
}

TEST_CASE("The timeout of an operator's late entry starts when the market opens") {
  EntryAccount account;
  const Time now = account.rig.now;
  account.set_open("A", false);
  account.submit(MarketHoursReported{ProductId("A"), {now, now + 7'200 * ns_per_s}, now});
  account.signal("A", 1);
  account.submit(EnterLate{account.key(), account.ada, SubscriptionId("A")});
  account.wait_seconds(7'200);
  account.set_open("A", true);
  CHECK(account.position("A") == "100");
}

TEST_CASE("An immediate withdrawal resizes or cancels only its own investor's entry in a queued reversal") {
  const auto [amount, position] = GENERATE(table<const char*, std::string>({{"10", "-100"}, {"25000", "-50"}, {"30000", "0"}}));
  EntryAccount account;
  account.add_bob("source");
  account.submit(account.timed("A", 1));
  account.unfilled = {"A"};
  account.submit(account.timed("A", -1));
  account.withdraw(amount, true);
  account.unfilled.clear();
  account.wait_seconds(60);
  CHECK(account.position("A") == position);
  CHECK(account.position("bob") == "-50");
  CHECK(account.paid() == amount);
  if (position == "0") CHECK(account.of("A").missed->rule.text() == "WITHDRAWAL");
  account.check_books();
}

TEST_CASE("If a reversal waits behind another order, its entry expires but its exit continues") {
  const bool expires = GENERATE(false, true);
  EntryAccount account;
  account.add_bob("other");
  account.submit(account.timed("A", 1));
  account.unfilled = {"A"};
  account.submit(SendSignal{account.key(), SignalSourceId("other"), ProductId("A"), {1}, {}});
  account.submit(account.timed("A", -1, 20));
  account.wait_seconds(expires ? 30 : 19);
  CHECK(account.alerts("ENTRY_EXPIRED") == (expires ? 1 : 0));
  account.unfilled.clear();
  account.settle();
  CHECK(account.position("A") == (expires ? "0" : "-100"));
  account.check_books();
}
