// Tests of a live account's health checks: overdue bars, stale quotes and closing prices, and the problems, tasks and alerts that
// the status shows for them.
#include "files/time_text.hpp"
#include "node/core/alert_causes.hpp"
#include "node/core/payout_alerts.hpp"
#include "node/core/remedies.hpp"
#include "node/account/marks/broker_prices.hpp"
#include "node/account/marks/daily_closes.hpp"
#include "node/operations/declared_hours.hpp"
#include "node/operations/health_assessment.hpp"
#include "node/operations/operator_tasks.hpp"
#include "node/operations/problem_tracker.hpp"
#include "node/operations/usual_pauses.hpp"
#include "node/venue/journal_bar_tape.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const ProductId spy("SPY");

// Day 0 is a Monday.
Time moment(int day, int hour = 0, int minute = 0) {
  return Time{(1'704'067'200 + day * 86'400LL + hour * 3'600LL + minute * 60LL) * ns_per_s};
}
MarketClosure night_after(int day) { return {moment(day, 21), moment(day + (day == 4 ? 3 : 1), 14, 30)}; }

BarObserved bar_until(Time close, std::int64_t length_ns = ns_per_day, std::int64_t whole = 100) {
  const Price price = Price::whole(whole);
  return {spy, price, price, price, price, {}, close + -length_ns, close};
}

struct WatchedAccount {
  MarketView market;
  AccountCondition account{120'000, {spy}, {}, {SignalSourceId("trend")}};
  HealthObservations observations{
      market, account, {"connected"}, {}, {{SignalSourceId("trend"), StrategyProgress::State::running}}, true, true};

  WatchedAccount() { observations.strategies[0].products = {{spy}}; }
  std::string codes() const {
    std::string all;
    for (const HealthProblem& problem : assess_health(observations).problems) all += (all.empty() ? "" : " ") + problem.code;
    return all;
  }
};

}  // namespace

TEST_CASE("A strategy is stalled while the broker's last bar is in the future") {
  WatchedAccount a;
  a.observations.bars.interval = "1d";
  a.market.show(bar_until(moment(1)), {}, "bar");
  a.observations.now = moment(0, 23, 58);
  CHECK(a.codes() == "STRATEGY_STALLED");
  a.observations.now = moment(1);
  CHECK(a.codes().empty());
}

TEST_CASE("A strategy's warm-up is a problem only on the live clock") {
  WatchedAccount a;
  a.market.show(bar_until(moment(1)), {}, "bar");
  a.observations.now = moment(1);
  a.observations.strategies[0].state = StrategyProgress::State::warming_up;
  CHECK(a.codes() == "STRATEGY_WARMING_UP");
  a.observations.live_clock = false;
  CHECK(a.codes().empty());
}

TEST_CASE("Bars are overdue only after the market has been open") {
  struct Case {
    const char* name;
    BarObserved last;
    std::vector<int> nights;
    Time now;
    bool overdue;
  };
  constexpr std::int64_t minute = 60 * ns_per_s;
  const Case cases[] = {
      {"the wait for a daily bar", bar_until(moment(1)), {}, moment(1, 23), false},
      {"a 24-hour market's missing bar", bar_until(moment(1)), {}, moment(2, 0, 6), true},
      {"a weekend", bar_until(moment(5)), {3, 4}, moment(6, 12), false},
      {"Monday's session", bar_until(moment(5)), {4}, moment(7, 18), false},
      {"a start on Monday evening", bar_until(moment(5)), {7}, moment(7, 22), false},
      {"Friday's missing bar", bar_until(moment(4)), {4}, moment(5, 1), true},
      {"the same on Monday evening", bar_until(moment(4)), {4, 7}, moment(7, 22), true},
      {"minute bars at night", bar_until(moment(0, 20, 57), minute), {0}, moment(1, 3), false},
      {"minute bars at the open", bar_until(moment(0, 21), minute), {0}, moment(1, 14, 31), false},
      {"minute bars that do not resume", bar_until(moment(0, 21), minute), {0}, moment(1, 14, 40), true},
  };
  for (const Case& c : cases) {
    CAPTURE(c.name);
    WatchedAccount a;
    a.market.show(c.last, {}, "bar");
    for (const int day : c.nights) a.market.set(MarketHoursReported{spy, night_after(day), {}});
    a.observations.now = c.now;
    CHECK(a.codes() == (c.overdue ? "STRATEGY_STALLED PRICES_STALE" : ""));
    a.market.set(MarkCaptured{spy, Price::whole(100), "venue:quote", c.now, {}});
    CHECK(a.codes() == (c.overdue ? "STRATEGY_STALLED" : ""));
  }
}

TEST_CASE("The status reports a problem for every condition that keeps a stop-loss from firing") {
  const std::pair<const char*, void (*)(WatchedAccount&)> cases[] = {
      {"BROKER_DISCONNECTED", [](WatchedAccount& a) { a.observations.broker.connection = "disconnected"; }},
      {"POSITION_UNPROTECTED", [](WatchedAccount& a) { a.account.unprotected.emplace_back("ann"); }},
      {"PRODUCT_STUCK",
       [](WatchedAccount& a) {
         a.market.set(MarketHoursReported{spy, night_after(0), {}});
         a.account.failed_exits = {spy};
       }},
      {"DRY_RUN", [](WatchedAccount& a) { a.observations.broker.dry_run = true; }},
      {"ACCOUNT_CATCHING_UP", [](WatchedAccount& a) { a.observations.bars.phase = BarPhase::fetching; }},
      {"ACCOUNT_CATCHING_UP",
       [](WatchedAccount& a) { a.observations.strategies[0].state = StrategyProgress::State::catching_up; }},
      {"STRATEGY_PAUSED", [](WatchedAccount& a) { a.observations.strategies[0].state = StrategyProgress::State::paused; }},
      {"", [](WatchedAccount& a) { a.observations.strategies[0].on = false; }},
      {"STRATEGY_PAUSED",
       [](WatchedAccount& a) {
         a.observations.strategies[0].on = false;
         a.observations.strategies[0].state = StrategyProgress::State::paused;
       }},
      {"PRODUCT_STUCK",
       [](WatchedAccount& a) {
         a.observations.bars.stuck = {{spy, "503"}};
       }},
      {"PRODUCT_STUCK", [](WatchedAccount& a) { a.account.blocked[spy] = "halted"; }},
  };
  for (const auto& [code, cause] : cases) {
    WatchedAccount a;
    a.observations.now = moment(1, 12);
    a.market.show(bar_until(moment(1)), {}, "bar");
    cause(a);
    CHECK(a.codes() == code);
  }
}

TEST_CASE("An exchange rate is a problem only if it would deny an entry at the product's last price") {
  WatchedAccount a;
  std::vector<ProductDefined> products(1);
  products[0].product = spy;
  products[0].currency = "USD";
  const ProductId pair = products[0].rate_product = ProductId("USDEUR");
  a.market.define(products[0]);
  a.observations.products = products;
  a.observations.rate_age_ms_max = 3'600'000;
  a.observations.now = moment(1);
  a.market.show(bar_until(moment(1)), {}, "bar");
  CHECK(a.codes() == "RATE_MISSING");
  a.market.set(MarkCaptured{pair, Price::whole(1), "bar", moment(0, 22), {}});
  CHECK(a.codes() == "RATE_STALE");
  CHECK(rates_to_quote(a.observations).size() == 1);
  a.market.set(MarkCaptured{pair, Price::whole(1), "bar", moment(1), {}});
  CHECK(rates_to_quote(a.observations).empty());
  a.observations.now = moment(1, 23);
  CHECK(a.codes().empty());
}

TEST_CASE("A subscription to an unbound product is idle, unless its plan already reports that part") {
  const WatchedAccount a;
  const std::pair part(SignalSourceId("trend"), ProductId("QQQ"));
  FollowedSources followed{{{part, SubscriptionId("ann-1")}}};
  CHECK(idle_subscription_problems(followed, {}, a.observations.strategies).size() == 1);
  followed.planned.insert(part);
  CHECK(idle_subscription_problems(followed, {}, a.observations.strategies).empty());
}

TEST_CASE("An exit is due if it is unfinished, or if a strategy with a position has just missed a bar") {
  WatchedAccount a;
  a.observations.bars.interval = "1m";
  a.observations.started_at = moment(0);
  const auto is_due_after = [&](int seconds) {
    a.observations.now = moment(0) + seconds * ns_per_s;
    return assess_health(a.observations).exit_is_due;
  };
  CHECK_FALSE(is_due_after(70));
  CHECK(is_due_after(100));
  CHECK_FALSE(is_due_after(30'000));  // the machine has slept
  a.account.gaps.push_back({.since = moment(0)});
  CHECK(is_due_after(1));
}

TEST_CASE("A problem that lasts raises one alert, and one when it ends") {
  ProblemTracker tracker;
  const auto alerts_at = [&](int seconds, int stuck) {
    HostedHealth health;
    for (int i = 0; i < stuck; ++i) health.problems.push_back({"PRODUCT_STUCK", "critical", "", std::to_string(i)});
    return tracker.update(health, moment(0) + seconds * ns_per_s);
  };
  CHECK(alerts_at(0, 1).empty());
  CHECK(alerts_at(4, 0).empty());
  CHECK(alerts_at(5, 1).empty());
  CHECK(alerts_at(10, 1).at(0).severity == Severity::critical);
  CHECK(alerts_at(99, 1).empty());
  CHECK(alerts_at(100, 0).at(0).rule.text() == "PRODUCT_RECOVERED");
  CHECK(alerts_at(101, 1'000).empty());
  CHECK(alerts_at(110, 1'000).size() == 20);
}

TEST_CASE("A problem beyond the list's size limit raises its alert, and does not make another appear resolved") {
  ProblemTracker tracker;
  HostedHealth health;
  const auto alerts_with = [&](int first, int hour) {
    health.problems.clear();
    for (int i = first; i < 30; ++i) health.problems.push_back(problem_of(Code::ENTRY_MISSED, "Missed.", std::to_string(i)));
    return tracker.update(health, moment(0, hour));
  };
  CHECK(alerts_with(5, 0).back().text.ends_with("(and 5 more)"));
  const std::vector<AlertTriggered> later = alerts_with(4, 1);
  REQUIRE(later.size() == 1);
  CHECK(later[0].subject == "4");
  CHECK(health.problems.back().text == "Missed. (and 6 more)");
  CHECK(alerts_with(5, 2).at(0).rule == Code::ENTRY_RESOLVED);
}

TEST_CASE("A warning that becomes critical raises its alert again, but only once") {
  ProblemTracker tracker;
  std::vector<Severity> raised;
  int hour = 0;
  for (const bool is_critical : {false, false, true, false, true}) {
    HostedHealth health;
    health.problems.push_back(problem_of(Code::PRICES_STALE, critical_if(is_critical), "No prices."));
    for (const AlertTriggered& alert : tracker.update(health, moment(0, ++hour))) raised.push_back(alert.severity);
  }
  CHECK(raised == std::vector{Severity::warning, Severity::critical});
}

TEST_CASE("A price jump raises a critical alert once it has blocked a watched stop for ten seconds") {
  const bool is_watched = GENERATE(false, true);
  ProblemTracker tracker;
  const auto alerts_at = [&](int seconds) {
    HostedHealth health;
    health.problems.push_back(problem_of(Code::PRICE_UNCONFIRMED, critical_if(is_watched), "A jump.", "SPY"));
    return std::ranges::count(tracker.update(health, moment(0) + seconds * ns_per_s), Severity::critical,
                              &AlertTriggered::severity);
  };
  CHECK(alerts_at(0) == 0);
  CHECK(alerts_at(9) == 0);
  CHECK(alerts_at(10) == (is_watched ? 1 : 0));
  CHECK(alerts_at(99) == 0);
}

TEST_CASE("Stale prices after a system suspend raise no alert while the account catches up") {
  ProblemTracker tracker;
  tracker.note_wake(moment(0));
  const auto alerts_at = [&](int seconds) {
    HostedHealth health;
    health.catch_up.step = "bars";
    health.problems.push_back(problem_of(Code::PRICES_STALE, Severity::critical, "No prices."));
    return tracker.update(health, moment(0) + seconds * ns_per_s).size();
  };
  CHECK(alerts_at(0) + alerts_at(30) + alerts_at(119) == 0);
  CHECK(alerts_at(120) == 1);
}

TEST_CASE("If there are too many problems with one code, the critical ones stay listed") {
  HostedHealth health;
  for (std::size_t i = 0; i <= rows_per_code_max; ++i)
    health.problems.push_back(problem_of(Code::DRIFT_OPEN, critical_if(i == rows_per_code_max), "", std::to_string(i)));
  ProblemTracker().update(health, moment(0));
  CHECK(health.problems.size() == rows_per_code_max);
  CHECK(health.problems[0].blocks_exits());
}

TEST_CASE("A stale or doubted price blocks exits only if the node watches it") {
  const Code code = GENERATE(Code::PRICES_STALE, Code::PRICE_UNCONFIRMED, Code::DRIFT_OPEN);
  const std::string watched = GENERATE("SPY", "QQQ");
  WatchedAccount a;
  a.observations.strategies.clear();
  a.market.show(bar_until(moment(1)), {}, "bar");
  a.observations.now = code == Code::PRICES_STALE ? moment(2, 1) : moment(1);
  if (code != Code::PRICES_STALE) a.account.problems.push_back({std::string(text_of(code)), "warning", "", "SPY"});
  const bool is_loss_limit = GENERATE(false, true);
  (is_loss_limit ? a.account.loss_limited : a.account.guarded) = {ProductId(watched)};
  REQUIRE(a.codes() == text_of(code));
  CHECK(assess_health(a.observations).problems[0].blocks_exits() ==
        (watched == "SPY" && (!is_loss_limit || code == Code::PRICES_STALE)));
}

TEST_CASE("Each lasting problem raises its alert, and another when it ends") {
  const std::pair<const char*, const char*> cases[] = {{"PRICES_STALE", "PRICES_CURRENT"},
                                                       {"LIMIT_MISSING", "LIMITS_SET"},
                                                       {"ENTRIES_DENIED", "ENTRIES_ALLOWED"},
                                                       {"RATE_STALE", "RATE_CURRENT"},
                                                       {"MARGIN_LOW", "MARGIN_RESTORED"},
                                                       {"POSITION_UNPROTECTED", "POSITION_RESOLVED"},
                                                       {"SUBSCRIPTION_IDLE", "SUBSCRIPTION_RESOLVED"},
                                                       {"EXIT_OVERDUE", "EXIT_COMPLETED"},
                                                       {"EXIT_NEEDS_NODE", "EXIT_NO_LONGER_WAITS"},
                                                       {"ENTRY_MISSED", "ENTRY_RESOLVED"},
                                                       {"ENTRY_DELAYED", "ENTRY_WAIT_ENDED"},
                                                       {"STOP_NOT_RESTING", "STOP_RESTORED"},
                                                       {"KEY_EXPIRING", "KEY_RENEWED"},
                                                       {"ORDER_IN_DOUBT", "ORDER_RESOLVED"},
                                                       {"ACCOUNT_CATCHING_UP", "CATCH_UP_ENDED"},
                                                       {"STATUS_UNKNOWN", "STATUS_KNOWN"}};
  for (const auto& [problem, recovery] : cases) {
    ProblemTracker tracker;
    std::vector<std::string> raised;
    for (int hour = 0; hour < 5; ++hour) {
      HostedHealth health;
      if (hour < 3) health.problems.push_back({problem, "warning"});
      for (const AlertTriggered& alert : tracker.update(health, moment(0, hour))) raised.emplace_back(alert.rule.text());
    }
    CHECK(raised == std::vector<std::string>{problem, recovery});
  }
}

TEST_CASE("A protective stop that is missing at the broker is a problem after a minute of open market") {
  WatchedAccount a;
  a.market.show(bar_until(moment(1)), {}, "bar");
  a.market.set(MarketHoursReported{spy, night_after(0), {}});
  PositionStop stop{{}, {}, SignalSourceId("trend"), spy, Quantity::whole(-3), {}, {}, Price::whole(104)};
  stop.unrested_since = moment(0, 21) + -20 * ns_per_s;
  a.account.protection.positions = {stop, stop};
  a.observations.now = moment(1, 14, 30) + 39 * ns_per_s;
  CHECK(a.codes().empty());
  const HostedHealth health = assess_health(a.observations);
  CHECK(health.stops.at(0).distance == "0.04");
  CHECK(health.alert_causes.at(0).rule == "STOP_REFUSED");
  a.observations.now = a.observations.now + ns_per_s;
  CHECK(a.codes() == "STOP_NOT_RESTING");
}

TEST_CASE("An exit that needs a node at the open is a problem while the market is closed") {
  WatchedAccount a;
  a.market.show(bar_until(moment(1)), {}, "bar");
  a.market.set(MarketHoursReported{spy, night_after(0), {}});
  a.account.exits_needing_node[spy] = "the broker refused to queue it";
  a.observations.now = moment(1, 1);
  CHECK(a.codes() == "EXIT_NEEDS_NODE");
  a.observations.now = moment(1, 14, 30);
  CHECK(a.codes().empty());
}

TEST_CASE("A position beyond its stop distance gets one warning, once its source has had the time to exit") {
  WatchedAccount a;
  StopDistanceWatch watch;
  StopDistanceWatch::Clock::time_point now;
  const auto warnings = [&] {
    std::size_t count = 0;
    for (int check = 0; check < 3; ++check, now += StopDistanceWatch::exit_delay)
      count += watch.check(a.observations, now, now).size();
    return count;
  };
  const int side = GENERATE(1, -1);
  a.account.crossed = {
      {SubscriptionId("ann"), moment(1), SignalSourceId("trend"), spy, Quantity::whole(side), 1, Money::whole(100 * side - 5)}};
  a.observations.now = moment(1, 15);
  a.market.set(MarkCaptured{spy, Price::whole(100 - 6 * side), "quote", a.observations.now, {}});
  StrategyProgress& strategy = a.observations.strategies[0];
  strategy.evaluated_through = moment(1);
  REQUIRE(warnings() == 0);
  SECTION("a strategy evaluates its next bar") {
    a.observations.now = strategy.evaluated_through = moment(2);
    strategy.state = StrategyProgress::State::catching_up;
    CHECK(warnings() == 0);
    strategy.state = StrategyProgress::State::running;
    const bool has_recovered = GENERATE(false, true);
    a.market.show(bar_until(moment(2), ns_per_day, has_recovered ? 100 : 100 - 7 * side), {}, "bar");
    CHECK(warnings() == (has_recovered ? 0 : 1));
  }
  SECTION("its exit may not have been read yet") {
    strategy.evaluated_through = moment(2);
    watch.check(a.observations, now, now);
    CHECK(watch.check(a.observations, now + std::chrono::hours(1), now).empty());
  }
  SECTION("a paused strategy or an outside source gets a minute") {
    strategy.state = StrategyProgress::State::paused;
    if (GENERATE(false, true)) a.observations.strategies.clear();
    a.observations.now = a.observations.now + 59 * ns_per_s;
    CHECK(warnings() == 0);
    a.observations.now = a.observations.now + ns_per_s;
    CHECK(warnings() == 1);
  }
  SECTION("a price from before a split does not count") {
    strategy.evaluated_through = a.account.crossed[0].converted_at = moment(2);
    CHECK(warnings() == 0);
  }
}

TEST_CASE("An order is overdue after five minutes of open market, or one bar later at the simulated exchange") {
  for (const auto& [kind, code] :
       {std::pair(GapKind::exit, "EXIT_OVERDUE"), std::pair(GapKind::waiting_entry, "ENTRY_DELAYED")}) {
    WatchedAccount a;
    a.market.show(bar_until(moment(1)), {}, "bar");
    a.market.set(MarketHoursReported{spy, night_after(0), {}});
    PositionGap gap{kind, {}, moment(0, 20, 58)};
    gap.row.product = spy;
    a.account.gaps = {gap, gap};
    a.observations.now = moment(1, 14, 32);
    CHECK(a.codes().empty());
    a.observations.now = moment(1, 14, 33);
    CHECK(a.codes() == code);
    a.observations.broker.fills_on_bars = true;
    CHECK(a.codes().empty());
  }
}

TEST_CASE("A slow connection after a start or a system suspend is critical only after two minutes") {
  ProblemTracker tracker;
  const auto at = [](int seconds) { return moment(0) + seconds * ns_per_s; };
  const auto alerts_at = [&](int seconds, bool connected) {
    WatchedAccount a;
    a.observations.live_clock = false;
    if (!connected) a.observations.broker.connection = "disconnected";
    HostedHealth health = assess_health(a.observations);
    return tracker.update(health, at(seconds));
  };
  tracker.note_start(at(0));
  CHECK(alerts_at(0, false).empty());
  CHECK(alerts_at(60, false).at(0).severity == Severity::warning);
  CHECK(alerts_at(61, true).at(0).severity == Severity::info);
  CHECK(alerts_at(62, false).empty());
  CHECK(alerts_at(67, false).at(0).severity == Severity::critical);
  tracker.note_wake(at(1'000));
  alerts_at(1'000, true);
  alerts_at(1'001, false);
  CHECK(alerts_at(1'060, false).at(0).severity == Severity::warning);
  tracker.note_wake(at(1'120));
  CHECK(alerts_at(1'120, false).at(0).severity == Severity::critical);
}

TEST_CASE("Each command that the status suggests gets only the options that it accepts") {
  const RemedyOptions options{"/ann's", "main", "ada", false};
  const std::string text =
      with_options("`tally cluster remove b`, `tally fact --help`, `tally flatten --subscription a`, `tally x", options);
  const std::string flatten = R"(tally flatten --subscription a --yes --data '/ann'\''s' --account main)";
  CHECK(text == R"(`tally cluster remove b --data '/ann'\''s'`, `tally fact --help`, `)" + flatten + "`, `tally x");
  CHECK(remedy_commands(text) == std::vector{flatten});
  CHECK(with_options(remedy_for("DRY_RUN", "").terminal, options).find("--by ada") != std::string::npos);
}

TEST_CASE("An unacknowledged alert is a task only while its cause may be present and is not listed") {
  AlertGroups open;
  for (const char* rule : {"BROKER_DISCONNECTED", "MARGIN_LOW", "PRODUCT_STUCK"})
    for (const char* subject : {"a", "b"}) open.add({RuleId(rule), Severity::critical, subject, "", moment(0)}, 1);
  HostedHealth health;
  health.problems.push_back({"PRODUCT_STUCK", "critical", "", "a"});
  health.alert_causes.push_back({"MARGIN_LOW"});
  add_alert_tasks(open, health);
  std::string tasks;
  for (const HealthProblem& task : health.tasks) tasks.append(task.severity).append(" ").append(task.code).append(";");
  CHECK(tasks == "warning MARGIN_LOW;warning MARGIN_LOW;");
}

TEST_CASE("A later exit does not revive the alert of an earlier one") {
  AlertGroups open;
  open.add({RuleId("FORCED_FLAT_UNFILLED"), Severity::critical, "ann", "", moment(1)}, 1);
  for (const int day : {1, 2}) {
    HostedHealth health;
    health.alert_causes = {{"FORCED_FLAT_UNFILLED", "ann", moment(day).ns}};
    add_alert_tasks(open, health);
    CHECK(health.tasks.empty() == (day == 2));
  }
}

TEST_CASE("If the tasks with one code are truncated, the last one shows how many were omitted") {
  AlertGroups open;
  for (int i = 0; i < 25; ++i) open.add({RuleId("FILL_UNKNOWN"), Severity::critical, std::to_string(i), "", moment(0)}, 1);
  HostedHealth health;
  add_alert_tasks(open, health);
  REQUIRE(health.tasks.size() == 20);
  CHECK(health.tasks.back().more == 5);
}

TEST_CASE("The alert of a payout ends with its own transfer, although another payout waits") {
  HostedHealth hosted;
  hosted.alerts_checked_through = 100;
  hosted.tasks = {{"MONEY_TO_SEND", "info", "", "2"}};
  const auto ended = [&](const std::string& number, std::int64_t at = 100) {
    return has_payout_ended(hosted, {Code::WITHDRAWAL_COLLECTED, Severity::info, "bob", "Transfer " + number + ", a", Time{at}});
  };
  CHECK(ended("1"));
  CHECK_FALSE(ended("2"));
  CHECK_FALSE(ended("3", 101));
  hosted.tasks.resize(rows_per_code_max, hosted.tasks.front());  // the list may be cut off
  CHECK_FALSE(ended("1"));
}

TEST_CASE("A health check that is a minute old makes the status unknown and the node not ready") {
  NodeHealth health{"a", "", {}, {{.account = "demo", .leader = "a", .age_ms = 0, .hosted = {.broker = "connected"}}}};
  HostedHealth& hosted = health.accounts[0].hosted;
  mark_if_outdated(hosted, std::chrono::seconds(59));
  CHECK(why_not_ready(health, "demo").empty());
  for (const int seconds : {60, 61}) mark_if_outdated(hosted, std::chrono::seconds(seconds));
  REQUIRE(hosted.problems.size() == 1);
  CHECK(hosted.problems[0].is_critical());
  CHECK(why_not_ready(health, "demo") == "STATUS_UNKNOWN");
}

TEST_CASE("The cause of an alert has ended only if a later, complete check does not find it") {
  const NodeHealth nodes{"a", "cluster", {{"a", true, true}, {"b", false, false}}};
  AccountHealth account{"demo", "a"};
  account.hosted.alerts_checked_through = 100;
  account.hosted.problems = {{"DRIFT_OPEN", "warning", "", "SPY"}, {"TRADING_HALTED", "critical"}};
  const auto ended = [&](const char* rule, const char* subject, std::int64_t at = 100) {
    return has_cause_ended(nodes, account, rule, subject, at);
  };
  CHECK(ended("POSITION_DRIFT", "QQQ"));
  CHECK(ended("NODE_LOST", "c"));
  CHECK_FALSE(ended("POSITION_DRIFT", "QQQ", 101));
  CHECK_FALSE(ended("POSITION_DRIFT", "SPY"));
  CHECK_FALSE(ended("NODE_LOST", "b"));
  CHECK_FALSE(ended("DRAWDOWN_EXCEEDED", "demo"));
  CHECK_FALSE(ended("FILL_UNKNOWN", "demo"));
  account.hosted.alert_causes = {{"FORCED_FLAT_UNFILLED", "ann-1"}};
  CHECK_FALSE(ended("FORCED_FLAT_UNFILLED", "ann-1"));
  CHECK(ended("FORCED_FLAT_UNFILLED", "bob-1"));
  SECTION("The list is cut off") { account.hosted.problems.assign(rows_per_code_max, {"DRIFT_OPEN", "warning", "", "SPY"}); }
  SECTION("The check failed") { account.hosted.problems.push_back({"STATUS_UNKNOWN", "critical"}); }
  SECTION("There is no leader") { account.leader.clear(); }
  CHECK_FALSE(ended("POSITION_DRIFT", "QQQ"));
}

TEST_CASE("During a catch-up, an ended alert stays ended, and no other one ends") {
  AlertGroups open;
  AccountHealth account{"demo", "a"};
  const auto raise = [&](const char* subject, int hour) {
    open.add({Code::PRODUCT_STUCK, Severity::critical, subject, "", moment(0, hour)}, 1);
  };
  const auto ended_after_check = [&](const char* step, std::vector<HealthProblem> problems) {
    HostedHealth health{.checked_at = 1, .problems = std::move(problems), .catch_up = {step}};
    for (const auto& [key, group] : open.groups())
      health.alerts_checked_through = std::max(health.alerts_checked_through, group.newest.at.ns);
    keep_alert_causes(open, account.hosted, health);
    account.hosted = std::move(health);
    std::string ended;
    for (const auto& [key, group] : open.groups())
      if (has_cause_ended({}, account, key.first, key.second, group.newest.at.ns)) ended += key.second;
    return ended;
  };
  raise("a", 1);
  CHECK(ended_after_check("orders", {}) == "a");  // after a start
  raise("b", 2);
  CHECK(ended_after_check("", {problem_of(Code::PRODUCT_STUCK, "Stuck.", "b")}) == "a");
  CHECK(ended_after_check("orders", {}) == "a");
  raise("c", 3);
  CHECK(ended_after_check("bars", {}) == "a");
  CHECK(ended_after_check("bars", {}) == "a");
  CHECK(ended_after_check("", {}) == "abc");
}

TEST_CASE("A period is due for closing at its local end, and is as long as the last closed one") {
  const auto due = [](const char* last_closed, const char* now) {
    HostedHealth health;
    add_period_task(last_closed, time_of_iso("2026-01-01T05:00:00Z"), "America/New_York", time_of_iso(now), health);
    return health.tasks.empty() ? "" : health.tasks[0].subject;
  };
  CHECK(due("", "2026-02-01T04:59:59Z").empty());
  CHECK(due("", "2026-02-01T05:00:00Z") == "2026-01");
  CHECK(due("2025-12", "2027-01-10T00:00:00Z") == "2026-01");
  CHECK(due("2025-Q4", "2026-03-31T12:00:00Z").empty());
  CHECK(due("2025-Q4", "2026-04-01T12:00:00Z") == "2026-Q1");
  CHECK(due("2025", "2027-01-10T00:00:00Z") == "2026");
  HostedHealth restoring;
  restoring.problems.push_back(problem_of(Code::RESTORE_INCOMPLETE, "The restored books differ from the broker."));
  add_period_task("", time_of_iso("2026-01-01T00:00:00Z"), "", time_of_iso("2026-03-01T00:00:00Z"), restoring);
  CHECK(restoring.tasks.empty());
}

TEST_CASE("A lost node is a problem, and alerts carry the remedy of the status") {
  const std::vector<HealthProblem> lost = problems_of(NodeHealth{"a", "cluster", {{"a", true, true}, {"b", false, false}}});
  REQUIRE(lost.size() == 1);
  CHECK(lost[0].remedy.find("`tally cluster remove b`") != std::string::npos);

  AccountHealth account{"demo", "a"};
  account.hosted.problems.push_back(problem_of(Code::STRATEGY_MISSING, "It is missing.", "trend"));
  ProblemTracker tracker;
  tracker.update(account.hosted, moment(0));
  CHECK(tracker.update(account.hosted, moment(1)).at(0).text == "It is missing. " + problems_of(account).at(0).remedy);
}

TEST_CASE("A quote does not displace the close of a bar that is about to arrive") {
  const auto time_of = [](Time traded, Time now, MarketClosure closure = {}) {
    return quote_time(traded, now, closure, {moment(1), ns_per_day}, 120 * ns_per_s);
  };
  CHECK(time_of(moment(2) + ns_per_s, moment(2) + ns_per_s) < moment(2));
  CHECK(time_of(moment(2, 0, 5), moment(2, 0, 5)) == moment(2, 0, 5));
  CHECK(time_of(moment(9), moment(1, 12)) == moment(1, 12));
  CHECK(time_of(moment(1, 20, 50), moment(1, 22), night_after(1)) == moment(1, 21));
  CHECK(time_of(moment(0, 21), moment(1, 22), night_after(1)) == moment(0, 21));
}

TEST_CASE("A quote from outside the session gives way to the close, or else is marked") {
  const MarketClosure night = night_after(1);
  QuoteReply late{QueryStatus::ok, {}};
  late.price = Price::whole(89);
  late.at = GENERATE_COPY(night.closed_at + ns_per_s, night.opens_at + -ns_per_s);
  HistoryReply bars;
  const auto price_after = [&](Time known_at) {
    return regular_session_quote([&](const BarQuery&) { return bars; }, ProductId("SPY"), late, night, known_at).price.text();
  };
  CHECK(price_after(moment(1)) == "89");
  for (const Time now : {late.at, night.opens_at}) CHECK(is_after_hours_stamp(quote_time(late.at, now, night, {}, 0)));
  CHECK(price_after(night.closed_at) == "0");
  bars.status = QueryStatus::ok;
  bars.bars.emplace_back().closed_at = night.closed_at;
  bars.bars.back().close = Price::whole(100);
  CHECK(price_after(moment(1)) == "100");
}

TEST_CASE("Without quotes, the shortest bars that the broker serves give the price") {
  const auto history = [](const BarQuery& query) {
    HistoryReply reply{query.interval == "1m" ? QueryStatus::unsupported : QueryStatus::ok};
    if (query.interval == "5m" && query.from < moment(4, 20)) reply.bars = {bar_until(moment(4, 21), 300 * ns_per_s, 107)};
    return reply;
  };
  CHECK(quote_from_history(history, spy, moment(4), moment(6)).price == Price::whole(107));
  CHECK(quote_from_history(history, spy, moment(5), moment(6)).at == Time{});
  const auto endless = [](const BarQuery& query) { return HistoryReply{QueryStatus::ok, {}, 0, {}, query.from + 1}; };
  CHECK(quote_from_history(endless, spy, {}, moment(6)).status == QueryStatus::unsupported);
}

TEST_CASE("Each local day gets the last close, and a late bar makes its day due again") {
  std::vector<ProductDefined> products(1);
  products[0].product = spy;
  DailyCloses closes(Zone("America/New_York"), moment(0, 12), products);
  const auto record = [&] {
    const ClosingMarksRecorded close = closes.marks_at(closes.next_day_end());
    closes.take(close);
    return std::pair(close.day_end, close.marks.at(0).price);
  };
  closes.take(bar_until(moment(0), ns_per_day, 99));
  closes.take(bar_until(moment(1), ns_per_day, 101));
  CHECK(record() == std::pair(moment(1, 5), Price::whole(101)));
  CHECK(record() == std::pair(moment(2, 5), Price::whole(101)));
  closes.take(bar_until(moment(1), ns_per_day, 101));
  closes.take(bar_until(moment(2), ns_per_day, 102));
  CHECK(record() == std::pair(moment(2, 5), Price::whole(102)));
  CHECK(closes.next_day_end() == moment(3, 5));
}

TEST_CASE("Without market hours or history, a pause is usual if the recorded bars show it in both previous weeks") {
  const auto codes_after = [](int last_day, Time now) {
    WatchedAccount a;
    const Symbol venue("venue/fix");
    const auto journal = std::make_shared<MemoryJournal>();
    for (int day = 0; day <= last_day; ++day) {
      if (day % 7 > 4 || day == 9) continue;  // weekends and one holiday
      Entry entry;
      entry.offset = journal->end(venue) + 1;
      entry.events.push_back({{}, 0, bar_until(moment(day + 1))});
      journal->append(venue, entry);
    }
    a.market.show(bar_until(moment(last_day + 1)), {}, "bar");
    a.observations.now = now;
    JournalBarTape tape(journal, venue);
    RecurringClosures pauses;
    for (int check = 0; check < 3; ++check) a.observations.recurring_closures = pauses.current_closures(tape, a.observations);
    return a.codes();
  };
  CHECK(codes_after(18, moment(21, 23)).empty());
  CHECK(codes_after(18, moment(22, 1)) == "STRATEGY_STALLED PRICES_STALE");
  CHECK(codes_after(15, moment(17, 1)) == "STRATEGY_STALLED PRICES_STALE");
}

TEST_CASE("Without market hours, the holidays and early closes of a strategy's calendar are no stall") {
  const auto program = std::make_shared<strategy::Program>();
  program->definition.zone = "America/New_York";
  program->extensions.calendar = {{"2024-01-15", 0, 0}, {"2024-01-17", 570, 780}};  // days 14 and 16
  for (std::size_t day = 0; day < 5; ++day) program->extensions.calendar.push_back({std::string(weekday_names[day]), 570, 960});
  const auto is_green = [&](const BarObserved& last, Time now) {
    WatchedAccount a;
    a.observations.strategies[0].program = program;
    a.market.show(last, {}, "bar");
    a.observations.now = now;
    JournalBarTape tape(std::make_shared<MemoryJournal>(), Symbol("venue/fix"));
    a.observations.recurring_closures = RecurringClosures().current_closures(tape, a.observations);
    return a.codes().empty();
  };
  constexpr std::int64_t minute = 60 * ns_per_s;
  CHECK(is_green(bar_until(moment(12)), moment(15, 23)));
  CHECK_FALSE(is_green(bar_until(moment(12)), moment(16, 1)));
  CHECK(is_green(bar_until(moment(11, 21), minute), moment(15, 14, 30)));
  CHECK_FALSE(is_green(bar_until(moment(11, 21), minute), moment(15, 14, 40)));
  CHECK(is_green(bar_until(moment(16, 18), minute), moment(16, 20)));
  CHECK_FALSE(is_green(bar_until(moment(15, 18), minute), moment(15, 23)));
  CHECK_FALSE(is_green(bar_until(moment(14, 18), minute), moment(14, 20)));  // it has traded on the holiday
  CHECK(DeclaredHours(*program).next_open({moment(12, 1), minute}, moment(14, 9)) == moment(15, 9));  // extended hours
}

TEST_CASE("A subscription is idle if its strategy does not trade its product, or if its source name may be a mistake") {
  const WatchedAccount a;
  const HeardSources heard;
  const auto is_idle = [&](const char* source, const char* product, bool has_strategy, bool has_unheeded_signal = false) {
    FollowedSources followed;
    followed.followers[{SignalSourceId(source), ProductId(product)}] = SubscriptionId("ann");
    if (has_unheeded_signal) followed.signalled_without_subscribers.insert(spy);
    return !idle_subscription_problems(followed, heard,
                                       has_strategy ? a.observations.strategies : std::vector<StrategyProgress>{})
                .empty();
  };
  CHECK_FALSE(is_idle("trend", "SPY", true));
  CHECK_FALSE(is_idle("trend", "SPY-2024-03-15", true));
  CHECK(is_idle("trend", "QQQ", true));
  CHECK(is_idle("trned", "SPY", true));
  CHECK_FALSE(is_idle("webhook", "SPY", true));
  CHECK(is_idle("webhook", "SPY", false, true));
}
