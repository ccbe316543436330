// Tests of how the status shows a plan's trades that wait for a session or an approval, and its loans in a foreign currency.
#include "node/operations/health_assessment.hpp"
#include "node/operations/plan_preview.hpp"
#include "node/operations/problem_tracker.hpp"
#include "node/views/plan_rows.hpp"
#include "node/views/position_mismatches.hpp"
#include "tests/actors/groups/entry_account.hpp"
#include "tests/actors/treasury/plans/held_account.hpp"

using namespace tally;

namespace {

// Bob holds F. Its market is open from 14:00 to 21:00 UTC, and day 0 is 2 January 2024.
struct Laptop : tally::account::HeldAccount {
  const ProductId product{"F"};
  const Time first_day = rig.now + -(rig.now.ns % ns_per_day);
  MarketView market;

  explicit Laptop(bool has_pair = true) : HeldAccount(has_pair) { change({holding("F", "1")}); }

  Time at(int day, int hour) const { return first_day + day * ns_per_day + hour * 3'600 * ns_per_s; }
  // No node runs until 23:00.
  void wake_in_evening(int day, int last_session, int next_session) {
    rig.now = at(day, 23);
    report_closure(last_session, next_session);
  }
  void report_closure(int last_session, int next_session) {
    const MarketHoursReported hours{product, {at(last_session, 21), at(next_session, 14)}, rig.now};
    market.set(hours);
    rig.submit(hours);
    set_market("F", false);
    price("F", "100");
    pass(10);
  }

  HostedHealth health() {
    StatusProjection fold;
    const AccountCondition condition = read_account_condition(rig.journal(), rig.shard(), market, rig.now, fold, {});
    HealthObservations observed{market, condition, {"connected", "", is_dry_run}};
    observed.live_clock = true;
    observed.now = rig.now;
    observed.time_zone = "Europe/Oslo";
    observed.queue_setting = "queueWhileClosed";
    return assess_health(observed);
  }
  // The row with this code, or one without a severity.
  HealthProblem row(Code code) {
    const HostedHealth all = health();
    for (const auto& rows : {all.problems, all.tasks})
      for (const HealthProblem& one : rows)
        if (one.code == code) return one;
    return {"", ""};
  }
  bool has(Code code) { return !row(code).severity.empty(); }

  void sell_half() {
    change({holding("F", "0.5")});
    REQUIRE(rebalance() == "");
  }
};

bool mentions(const std::string& text, const char* part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("Each kind of waiting trade is a problem once it has missed a session") {
  const std::pair<const char*, void (*)(Laptop&)> cases[] = {
      {"The sale", [](Laptop& laptop) { laptop.take_out("3000"); }},
      {"The sale",
       [](Laptop& laptop) {
         laptop.run(CloseInvestor{laptop.key(), laptop.ada, laptop.bob});
       }},
      {"The sale", [](Laptop& laptop) { laptop.sell_half(); }},
      {"The purchase", [](Laptop& laptop) { laptop.deposit(1'000); }},
  };
  for (const auto& [trade, start] : cases) {
    Laptop laptop;
    laptop.add("bob", 10'000);
    laptop.wake_in_evening(0, 0, 1);
    start(laptop);
    CHECK_FALSE(laptop.has(Code::SESSION_MISSED));
    laptop.wake_in_evening(1, 1, 2);
    const HealthProblem problem = laptop.row(Code::SESSION_MISSED);
    CHECK(problem.text ==
          trade + std::string(" of F for bob missed a whole session, because no node ran while the market was open. "
                              "It opens next on 2024-01-04 at 15:00 (Europe/Oslo)."));
    CHECK(mentions(problem.remedy, "`queueWhileClosed: true`"));
    CHECK_FALSE(laptop.has(Code::INVESTMENT_DELAYED));

    laptop.rig.now = laptop.at(2, 15);
    laptop.price("F", "100");
    laptop.set_market("F", true);
    laptop.pass(70);
    CHECK_FALSE(laptop.has(Code::SESSION_MISSED));
  }
}

TEST_CASE("A missed session raises an alert, and another when its trades have ended") {
  ProblemTracker tracker;
  const auto alerts_at = [&](std::int64_t seconds, bool is_missed) {
    HostedHealth health;
    if (is_missed) health.problems = {missed_session_problem({TradeWithoutNode{}}, {}, {}, "", "")};
    return tracker.update(health, Time{seconds * ns_per_s});
  };
  alerts_at(1, true);
  CHECK(alerts_at(10, true).at(0).rule == Code::SESSION_MISSED);
  CHECK(alerts_at(20, false).at(0).rule == Code::SESSION_WAIT_ENDED);
}

TEST_CASE("A weekend, a halt, a dry run, or a session in which the node ran is no missed session") {
  Laptop laptop;
  laptop.add("bob", 10'000);
  laptop.wake_in_evening(0, 0, 3);
  laptop.deposit(1'000);
  SECTION("a weekend") { laptop.wake_in_evening(2, 0, 3); }
  SECTION("a halt") {
    laptop.submit(HaltTrading{laptop.key(), laptop.ada, "test", {}});
    laptop.wake_in_evening(3, 3, 4);
    CHECK_FALSE(laptop.has(Code::SESSION_MISSED));
    laptop.resume();
    CHECK(laptop.row(Code::INVESTMENT_DELAYED).severity != "warning");
  }
  SECTION("a dry run") {
    laptop.is_dry_run = true;
    laptop.wake_in_evening(3, 3, 4);
    CHECK_FALSE(laptop.has(Code::SESSION_MISSED));
    laptop.submit(LiveModeSet{laptop.venue, true, laptop.ada, "test", laptop.rig.now});
    laptop.restart_broker(false);
    CHECK_FALSE(laptop.has(Code::INVESTMENT_DELAYED));
  }
  SECTION("the product did not trade") {
    laptop.rig.now = laptop.at(3, 20);
    laptop.price("F", "100");
    laptop.set_market("F", false);
    laptop.wait_seconds(3'700);
    laptop.report_closure(3, 4);
  }
  CHECK(is_resizing(laptop.part_in("F")));
  CHECK_FALSE(laptop.has(Code::SESSION_MISSED));
}

TEST_CASE("A sale that waits for the open is listed at once, and is a warning when its lifetime ends") {
  Laptop laptop;
  const bool follows_payout = GENERATE(false, true);
  if (follows_payout) laptop.change({laptop.holding("F", "0.5")});
  laptop.add("bob", 10'000);
  laptop.wake_in_evening(0, 0, 1);
  follows_payout ? void(laptop.take_out("4000")) : laptop.sell_half();
  CHECK(laptop.row(Code::INVESTMENT_DELAYED).severity == "info");
  laptop.wake_in_evening(11, 11, 12);
  CHECK(laptop.has(Code::SESSION_MISSED));
  laptop.wake_in_evening(13, 13, 14);
  laptop.pass(1'000);
  CHECK(laptop.row(Code::RESIZE_REFUSED).severity == "warning");
  CHECK(mentions(laptop.row(Code::RESIZE_REFUSED).text, "more than 12 days"));
}

TEST_CASE("A deposit that waits for the approval is only noted, and the approval's preview has its purchases") {
  Laptop laptop;
  laptop.change({laptop.holding("F", "0.6"), laptop.holding("G", "0.4")});
  laptop.restart_broker(true);
  laptop.add("bob", 10'000);
  laptop.wait_seconds(7'200);
  CHECK(laptop.row(Code::INVESTMENT_DELAYED).remedy == "It continues when live trading is approved.");
  for (const HealthProblem& task : laptop.health().tasks) CHECK(task.severity + ' ' + task.code == "info INVESTMENT_DELAYED");
  CHECK_FALSE(laptop.has(Code::ENTRY_MISSED));
  ShardReading reading(laptop.rig.journal(), laptop.rig.shard());
  const PlanPreview preview = preview_plan(reading, laptop.rig.shard(), LiveModeSet{}, {}, laptop.rig.now);
  REQUIRE(preview.trades.size() == 2);
  CHECK(preview.trades[0].quantity + preview.trades[1].quantity == Quantity::whole(100));
}

TEST_CASE("A real account's first deposit is a task if an earlier release has kept it as cash") {
  const auto [rules, is_simulated, times_kept, is_task] = GENERATE(
      table<int, bool, int, bool>({{10, false, 1, true}, {11, false, 1, false}, {10, true, 1, false}, {10, false, 2, false}}));
  Laptop laptop;
  laptop.submit(KeepCash{laptop.key(), laptop.ada, laptop.ann});
  laptop.submit(FollowPlan{laptop.key(), laptop.ada, laptop.ann, laptop.main});
  IdleDeposits idle;
  idle.fold(ShardStarted{"node", "test", {}, 0, static_cast<std::uint16_t>(rules)});
  idle.fold(laptop.rig.all<InvestorLedgerUpdated>().front());
  for (int i = 0; i < times_kept; ++i) idle.fold(laptop.rig.last<CashKept>());
  idle.fold(VenueConnected{laptop.venue, "", is_simulated, {}});
  ShardReading reading(laptop.rig.journal(), laptop.rig.shard());
  CHECK(std::ranges::count(plan_tasks(reading, laptop.rig.shard(), idle), "DEPOSIT_IDLE", &HealthProblem::code) ==
        (is_task ? 1 : 0));
}

TEST_CASE("A held part's loan from rules 10 is a task until it is repaid or chosen") {
  const bool has_pair = GENERATE(false, true);
  Laptop laptop(has_pair);
  laptop.change({laptop.holding("US", "1", false)});
  laptop.add("bob", 1'000);
  // Rules 10 recorded the same events for this plan, although it had not asked for a loan.
  const Offset end = laptop.rig.journal().end(laptop.rig.shard());
  for (const EntryPtr& entry : laptop.rig.journal().read(laptop.rig.shard(), 1, end))
    if (auto* started = get_if<ShardStarted>(&std::const_pointer_cast<Entry>(entry)->events.back().body)) started->rules = 10;
  laptop.rig.restore(end);
  laptop.rig.host().watch_prices();
  laptop.run(RequestReconciliation{laptop.key(), "upgrade"});
  const auto copy_converts = [&] {
    ShardReading reading(laptop.rig.journal(), laptop.rig.shard());
    return plan_parts_from_portfolio(reading, laptop.rig.shard(), laptop.bob, {}).at(0).auto_convert;
  };
  CHECK(copy_converts());
  CHECK(mentions(laptop.row(Code::CURRENCY_LOAN).remedy, "`tally subscription convert bob-hold-US`"));
  CHECK(mentions(laptop.row(Code::CURRENCY_LOAN).remedy, "baseCurrency") == !has_pair);
  SECTION("repaid, also outside the plan") {
    laptop.run(FollowPlan{laptop.key(), laptop.ada, laptop.bob});
    laptop.define_dollar_fund(true);
    CHECK(laptop.has(Code::CURRENCY_LOAN));
    CHECK(laptop.run(ConvertCash{laptop.key(), laptop.bob, SubscriptionId("bob-hold-US")}) == "");
    CHECK(laptop.dollars() == Money{});
  }
  SECTION("chosen") {
    laptop.change({laptop.holding("US", "1", false)});
    CHECK_FALSE(copy_converts());
  }
  CHECK_FALSE(laptop.has(Code::CURRENCY_LOAN));
}

TEST_CASE("A lot that waits a minute for its sale raises no alarm, also if a split is booked meanwhile") {
  tally::account::EntryAccount account;
  auto& rig = account.rig;
  const auto book_split = [&](std::int64_t new_shares, std::int64_t old_shares) {
    AccountFact split{FactKind::split, rig.now, ProductId("A")};
    split.new_shares = new_shares;
    split.old_shares = old_shares;
    REQUIRE(account.book(split).empty());
  };
  account.submit(account.timed("A", 1));
  account.set_open("A", false);
  account.submit(account.timed("A", 0));
  book_split(1, 1'000);
  REQUIRE(account.of("A").position == Quantity{});
  account.set_open("A", true);
  for (int minute = 0; minute < 60; ++minute) account.wait_seconds(60);
  const std::uint64_t fact = rig.last<PositionsConverted>().fact;
  REQUIRE(account.submit(ReverseBooking{account.key(), account.ada, BookingKind::fact, fact, "a typo"}).empty());
  if (GENERATE(false, true)) book_split(2, 1);
  account.wait_seconds(30);
  REQUIRE(account.of("A").position > Quantity{});
  CHECK(account.alerts("FORCED_FLAT_UNFILLED") == 0);

  const MarketView market;
  StatusProjection fold;
  const AccountCondition condition = read_account_condition(rig.journal(), rig.shard(), market, rig.now, fold, {});
  CHECK(condition.unprotected.empty());
  CHECK(condition.failed_exits.empty());
  CHECK(condition.gaps.at(0).since == rig.last<PositionsConverted>().at);
  ShardReading reading(rig.journal(), rig.shard());
  const auto reason = position_reason(condition.gaps.at(0).row.subscription, account.of("A"), SourceDirections(reading));
  CHECK(reason.text.ends_with("sold after a minute"));
  CHECK_FALSE(reason.needs_attention);
  for (int i = 0; i < 8; ++i) account.wait_seconds(5);
  CHECK(account.of("A").position == Quantity{});
}
