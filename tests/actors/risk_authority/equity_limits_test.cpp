// Limits as fractions of equity, the daily-loss pause, the reset of the peak, and unconfirmed price jumps.
#include "actors/host/shard/price_watches.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

constexpr std::int64_t hour_ms = 3'600'000;

// An account with 100,000 and the default limits of `tally init`. BTC costs 100, and the time is noon.
struct GrowingAccount : Account {
  const ProductId btc{"BTC"};

  explicit GrowingAccount(std::int64_t position = 0, bool live = true) {
    now = Time{20'000 * ns_per_day + ns_per_day / 2};
    ShardStarted started = shard_started();
    started.live_clock = live;
    give(started);
    ChangeLimits change{next_key(), OperatorId("ada"), generous()};
    change.limits.order_notional_max = change.limits.gross_notional_max = change.limits.daily_loss_max = std::nullopt;
    change.limits.position_max = change.limits.order_quantity_max = Quantity::whole(1'000'000'000'000'000'000);
    change.limits.drawdown_max = Ratio::parse("0.2");
    change.equity_limits = {Ratio::whole(4), Ratio::whole(2), Ratio::parse("0.03"), true};
    give(change);
    deposit(money("100000"));
    allot(money("100000"));
    reconcile();
    mark("BTC", 100);
    if (position != 0) hold("BTC", position, 100);
  }

  void reconcile() {
    give(VenueStateRequested{});
    give(ReconciliationCompleted{1, true, 0});
  }
  std::vector<Message> set_only(const char* field, EquityLimits fractions, RiskLimits amounts = {}) {
    return give(ChangeLimits{next_key(), OperatorId("ada"), amounts, {}, {field}, fractions});
  }
  std::vector<Message> price_at(std::int64_t value, Time at) {
    return give({MarkCaptured{btc, Price::whole(value), "test", at, {}}, PriceReached{{}, btc, Price::whole(value), "test", at}});
  }
  std::vector<Message> price(std::int64_t value) {
    pass(1'000);
    return price_at(value, now);
  }
  Time midnight() const { return Time{(now.ns / ns_per_day + 1) * ns_per_day}; }
  std::vector<Message> next_day() {
    now = midnight();
    return give(DeadlineReached{{}, deadlines::day_begin, now});
  }
  std::string entry(std::int64_t size) { return denied_by(judge("BTC", {{0, size}})); }
  void defer_entry() { give(EntryDeferred{{}, 1, btc, next_key(), RuleId("DAILY_LOSS_PAUSE"), {}, midnight(), midnight(), now}); }
  std::vector<Message> resume(bool reset_peak = false) {
    return confirm_rearm(only<RearmRequested>(give(RequestRearm{next_key(), OperatorId("ada"), "seen", {}, reset_peak})).request);
  }
  std::vector<Message> split(std::int64_t new_shares, std::int64_t old_shares, Time at) {
    PositionsConverted converted;
    converted.kind = FactKind::split;
    converted.product = btc;
    converted.new_shares = new_shares;
    converted.old_shares = old_shares;
    converted.effective_at = at;
    ConvertedRow& row = converted.rows.emplace_back();
    row.before = state().products.at(btc).position;
    row.after = Quantity::from_units(row.before.units() * new_shares / old_shares);
    return give(converted);
  }
};

}  // namespace

TEST_CASE("Limits that are fractions of equity follow deposits and profits, and a lower absolute limit still applies") {
  GrowingAccount account(1'000);
  CHECK(account.entry(4'001) == "ORDER_NOTIONAL_EXCEEDED");
  CHECK(account.entry(1'001) == "GROSS_NOTIONAL_EXCEEDED");
  account.price(125);
  account.deposit(money("125000"));
  account.budget({{"alpha", "0.5"}}, false);
  CHECK(budget_of(account.state(), SignalSourceId("alpha")) == money("250000"));
  CHECK(account.entry(3'001) == "GROSS_NOTIONAL_EXCEEDED");
  CHECK(account.entry(3'000).empty());

  RiskLimits amounts;
  amounts.order_notional_max = money("125");
  account.set_only("order_notional_max", {}, amounts);
  CHECK(account.entry(2) == "ORDER_NOTIONAL_EXCEEDED");
  account.set_only("gross_notional_fraction_max", {});
  CHECK(account.entry(1) == "LIMIT_MISSING");
}

TEST_CASE("A fraction that is negative or a percentage is refused") {
  const Ratio wrong = Ratio::whole(GENERATE(-1, 3));
  CHECK(only<CommandDenied>(GrowingAccount().set_only("daily_loss_fraction_max", {{}, {}, wrong})).rule ==
        RuleId("LIMIT_INVALID"));
}

TEST_CASE("The host reports a price that takes the exposure above its fraction") {
  GrowingAccount account(1'990);
  PriceWatch watch;
  RiskAuthority::watches(account.state(), watch);
  PriceWatches watches;
  watches.set({RiskAuthority::kind, Symbol("acct")}, watch, false);
  const auto inputs_at = [&](const char* price) {
    const MarkCaptured mark{account.btc, Price::parse(price), "test", account.now, {}};
    watches.see({&mark, 1});
    return watches.reached([](const EntityRef&) { return false; });
  };
  CHECK(inputs_at("99.5").empty());
  CHECK(only<AlertTriggered>(account.give(inputs_at("99.49"))).rule == RuleId("GROSS_NOTIONAL_EXCEEDED"));
}

TEST_CASE("A withdrawal neither causes a daily loss nor hides that of the remaining money") {
  GrowingAccount account(100);
  account.price(80);
  account.withdraw(money("88200"));  // 90 % of the equity, after a loss of 2 %
  CHECK_FALSE(has<TradingHalted>(account.price(79)));
  CHECK(has<TradingHalted>(account.price(78)));
}

TEST_CASE("A split raises no alert about quantity limits that are too high to matter") {
  GrowingAccount account(1'000);
  CHECK_FALSE(has<AlertTriggered>(account.split(4, 1, account.now)));
  account.set_only("position_max", {}, generous());
  CHECK(only<AlertTriggered>(account.split(2, 1, account.now)).rule == RuleId("LIMITS_NOT_SPLIT"));
}

TEST_CASE("A daily loss pauses entries with one warning until its day ends, even if the price recovers") {
  GrowingAccount account(1'000, false);
  CHECK_FALSE(has<TradingHalted>(account.price(97)));
  const auto decided = account.price(96);
  CHECK(only<TradingHalted>(decided).until == account.midnight());
  CHECK(only<AlertTriggered>(decided).severity == Severity::warning);
  CHECK_FALSE(has<OpeningsCancelRequested>(decided));
  CHECK(account.price(GENERATE(95, 100)).empty());
  CHECK(account.entry(1) == "DAILY_LOSS_PAUSE");
  CHECK(account.state().rejections.empty());
  CHECK(has<RiskApproved>(account.judge("BTC", {{-1, 0}})));
  account.defer_entry();
  CHECK(has<EntriesUnblocked>(account.next_day()));
  CHECK(account.entry(1).empty());  // at the price of noon, because no bar has come since
}

TEST_CASE("A loss in a day's last bar is reported once, and does not pause the next day") {
  GrowingAccount account(1'000);
  account.give(ClosingMarksRecorded{});
  const Time close = account.now = account.midnight();
  const Message deadline = DeadlineReached{{}, deadlines::day_begin, close};
  std::vector<Message> decided;
  SECTION("the bar comes with the day's end") {
    decided = account.give({deadline, MarkCaptured{account.btc, Price::whole(90), "test", close, {}}});
  }
  SECTION("the bar comes before it") {
    decided = account.give({MarkCaptured{account.btc, Price::whole(90), "test", close, {}}, deadline});
  }
  SECTION("a quote overtakes the bar") {
    account.give(deadline);
    decided = account.price(90);
    CHECK_FALSE(has<TradingHalted>(account.price_at(90, close)));
  }
  CHECK(only<TradingHalted>(decided).rule == RuleId("DAILY_LOSS_PAUSE"));
  CHECK_FALSE(account.state().pause);
  CHECK(account.entry(1).empty());
  CHECK(daily_loss_limit(account.state()) == money("2700"));
  CHECK(has<TradingHalted>(account.price(87)));
}

TEST_CASE("A split that is booked after its first price ends the pause, unless a true loss remains") {
  GrowingAccount account(500);
  const Time effective_at = account.now;
  const std::int64_t new_shares = GENERATE(5, 8);
  const bool has_lost = GENERATE(false, true);
  REQUIRE(has<TradingHalted>(account.price((has_lost ? 360 : 400) / new_shares)));
  account.defer_entry();
  CHECK(has<EntriesUnblocked>(account.split(new_shares, 4, effective_at)) == !has_lost);
  CHECK(account.entry(1) == (has_lost ? "DAILY_LOSS_PAUSE" : ""));
}

TEST_CASE("An operator can end a pause early only within the limit, and its entries then go ahead") {
  GrowingAccount account(1'000);
  account.price(96);
  account.defer_entry();
  CHECK(only<CommandDenied>(account.resume()).rule == RuleId("LOSS_STILL_EXCEEDED"));
  account.price(99);
  CHECK(has<EntriesUnblocked>(account.resume()));
  CHECK(account.entry(1).empty());
}

TEST_CASE("A drawdown halt outlasts its day, and ends when an operator resets the peak with a reason") {
  GrowingAccount account(1'000);
  const auto refusal = [&](const char* reason, TradingScope scope = {}) {
    return only<CommandDenied>(account.give(RequestRearm{account.next_key(), OperatorId("ada"), reason, scope, true})).rule;
  };
  account.halt();
  CHECK(refusal("no drawdown") == RuleId("PEAK_RESET_INVALID"));
  account.resume();
  account.price(75);
  const bool same_day = GENERATE(false, true);
  if (!same_day) account.next_day();
  account.price(75);
  CHECK(account.entry(1) == "DRAWDOWN_EXCEEDED");
  CHECK_THAT(only<CommandDenied>(account.resume()).reason, ContainsSubstring("--reset-peak"));
  CHECK(refusal(" ") == RuleId("PEAK_RESET_INVALID"));
  CHECK(refusal("one source", {ScopeKind::source, Symbol("alpha")}) == RuleId("PEAK_RESET_INVALID"));
  CHECK(only<TradingRearmed>(account.resume(true)).peak == money("75000"));
  CHECK(account.entry(1) == (same_day ? "DAILY_LOSS_PAUSE" : ""));
  account.price(60);
  CHECK(account.state().halts.empty());
  account.price(59);
  CHECK(account.entry(1) == "DRAWDOWN_EXCEEDED");
}

TEST_CASE("A deposit restores an account whose peak was reset to a negative equity") {
  GrowingAccount account(-1'000);
  account.set_only("daily_loss_halt_ends", {});
  account.price(500);
  account.next_day();
  CHECK(only<TradingRearmed>(account.resume(true)).peak == money("-300000"));
  account.deposit(money("400000"));
  CHECK(account.state().peak == money("100000"));
}

TEST_CASE("One wrong price raises an alert, and its correction is neither a drawdown nor a daily loss") {
  const bool is_long = GENERATE(true, false);
  GrowingAccount account(is_long ? 1'000 : -1'000);
  account.give(ClosingMarksRecorded{});
  const std::int64_t wrong = is_long ? 1'000 : 10;
  CHECK(only<AlertTriggered>(account.price(wrong)).rule == RuleId("PRICE_UNCONFIRMED"));
  const Time printed = account.now;
  account.reconcile();
  account.deposit(money("50000"));
  account.next_day();
  CHECK_FALSE(has<AlertTriggered>(account.price_at(wrong, printed)));  // the same price again confirms nothing
  account.pass(hour_ms);
  CHECK(account.price(100).empty());
  CHECK(account.price_at(wrong, printed).empty());  // nor does it count as a late close
  CHECK(account.state().jumps.empty());
  CHECK(account.state().peak == money("150000"));
}

TEST_CASE("A wrong price that triggers an entry does not set the equity peak") {
  GrowingAccount account;
  account.price(1'000);
  account.hold("BTC", 100, 100);
  CHECK(only<AlertTriggered>(account.price_at(1'000, account.now)).rule == RuleId("PRICE_UNCONFIRMED"));
  CHECK(account.price(100).empty());
}

TEST_CASE("Valuing an entry after a price gap at the previous close causes no loss and no equity peak") {
  GrowingAccount account;
  const Time close = account.now;
  account.pass(3'000);
  account.hold("BTC", 700, GENERATE(70, 140));
  CHECK(account.price_at(100, close).empty());
  CHECK(equity(account.state()) == money("100000"));
  CHECK(account.state().peak == money("100000"));
}

TEST_CASE("An older closing price that is recorded after an entry's fill causes no loss") {
  GrowingAccount account;
  account.judge("BTC", {{0, 500, "sub-1", "alpha"}});
  const BatchId batch = account.last.batch;
  account.command(batch, Quantity::whole(500));
  const Time close = account.midnight();
  account.next_day();
  account.pass(14 * hour_ms);
  account.fill(batch, Quantity::whole(500), 130, {}, {}, "alpha");
  account.price_at(100, close);
  CHECK(equity(account.state()) == money("100000"));
}

TEST_CASE("A real price jump raises the equity peak once a later price confirms it and a split is ruled out") {
  GrowingAccount account(1'000);
  const Time before = account.now;
  const DeadlineSet check = only<DeadlineSet>(account.price(200));
  account.now = check.at;
  CHECK(only<DeadlineSet>(account.give(DeadlineReached{check.target, check.name, check.at})).at > check.at);
  account.price(200);
  account.give(ReconciliationCompleted{2, true, 0});  // it began before the jump
  account.give(VenueStateRequested{});
  account.give(ReconciliationCompleted{3, false, 1});
  CHECK(account.state().peak == money("100000"));
  const bool was_split = GENERATE(false, true);
  if (was_split) account.split(1, 2, before);
  account.reconcile();
  CHECK(account.state().jumps.empty());
  CHECK(account.state().peak == money(was_split ? "100000" : "200000"));
}

TEST_CASE("Entries wait while a price crash is unconfirmed, and are halted only if it is confirmed") {
  GrowingAccount account(1'000);
  account.now = account.midnight();
  account.price_at(10, account.now);
  CHECK(account.entry(1) == "PRICE_UNCONFIRMED");
  account.reconcile();
  const bool is_true = GENERATE(false, true);
  account.price(is_true ? 11 : 100);
  CHECK(account.state().halts.size() == (is_true ? 1 : 0));
  CHECK(account.entry(1) == (is_true ? "DRAWDOWN_EXCEEDED" : ""));
}

TEST_CASE("A jump is forgotten when its product is settled") {
  GrowingAccount account(1'000);
  account.price(200);
  PositionsSettled settled;
  settled.product = account.btc;
  settled.rows.emplace_back().quantity = quantity("-1000");
  account.give(settled);
  CHECK(account.state().jumps.empty());
}

TEST_CASE("A backtest accepts every price, and a live crash halts at once if halts do not end automatically") {
  GrowingAccount backtest(1'000, false), live(1'000);
  CHECK(backtest.price(200).empty());
  CHECK(backtest.state().peak == money("200000"));
  live.set_only("daily_loss_halt_ends", {});
  live.price(10);
  CHECK(live.entry(1) == "DRAWDOWN_EXCEEDED");
  live.deposit(money("100000"));
  live.price(100);
  CHECK(live.state().peak == money("200000"));
}
