// Tests of the dead man's switch, the choice of the node that sends notifications, and the notifier's health checks.
#include "app/notify/duties.hpp"

#include <boost/json.hpp>
#include <set>

#include "app/notify/delivery_watch.hpp"
#include "app/notify/settings.hpp"
#include "files/wall_time.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// The status as `node` reports it. Node b is the leader.
NodeHealth status_at(const std::string& node) {
  AccountHealth account{"demo", "b"};
  account.age_ms = 0;
  account.hosted.broker = "connected";
  account.hosted.clock = "live";
  account.hosted.mode = "real";
  account.hosted.checked_at = wall_time().ns;
  return {node, "cluster", {}, {account}};
}

boost::json::object notifier_report(const std::string& destination, const std::string& failure, bool notifies_operator = true) {
  boost::json::object failures;
  failures[destination] = failure;
  return {{"account", "demo"},
          {"cursor", ""},
          {"failures", failures},
          {"tells_operator", notifies_operator},
          {"has_announced", false}};
}

}  // namespace

TEST_CASE("The dead man's switch falls silent for every problem of the account or its leader that blocks exits") {
  const std::set<std::string_view> always{"ACCOUNT_CATCHING_UP",
                                          "ACTOR_STOPPED",
                                          "BROKER_DISCONNECTED",
                                          "CATCHING_UP",
                                          "CLOSE_OUT_WAITING",
                                          "CONFIRMATION_NEEDED",
                                          "DRY_RUN",
                                          "EXIT_HELD",
                                          "EXIT_OVERDUE",
                                          "NODE_UNREACHABLE",
                                          "NO_LEADER",
                                          "NO_LEASE",
                                          "ORDER_IN_DOUBT",
                                          "POSITION_UNPROTECTED",
                                          "PRODUCT_STUCK",
                                          "REMOVED",
                                          "SECOND_COPY",
                                          "STATUS_UNKNOWN",
                                          "STOP_NOT_RESTING",
                                          "STRATEGY_MISSING",
                                          "STRATEGY_PAUSED",
                                          "OF_A_LATER_RELEASE"};
  const std::set<std::string_view> if_critical{"DRIFT_OPEN",        "NODE_NOT_READY", "PRICES_STALE",
                                               "PRICE_UNCONFIRMED", "PROCESS_DOWN",   "PROVIDER_WITHOUT_TOKEN",
                                               "STRATEGY_STALLED",  "WORKER_FAILING", "WORKER_SILENT"};
  std::vector<std::string> codes{"OF_A_LATER_RELEASE"};
  for (const CodeName& name : code_names)
    if (name.is_problem) codes.emplace_back(name.text);
  std::size_t silences = 0;
  for (const std::string& code : codes)
    for (const bool is_critical : {false, true}) {
      CAPTURE(code, is_critical);
      const std::string expected = always.contains(code) || (is_critical && if_critical.contains(code)) ? code : "";
      silences += !expected.empty();
      NodeHealth of_account = status_at("b"), of_node = of_account;
      of_account.accounts[0].hosted.problems = of_node.problems = {{code, is_critical ? "critical" : "warning", "", "b"}};
      CHECK(exit_blocking_problem(of_account, "demo") == expected);
      CHECK(exit_blocking_problem(of_node, "demo") == expected);
      NodeHealth of_task = status_at("b");
      HealthProblem& task = of_task.accounts[0].hosted.tasks.emplace_back(of_node.problems[0]);
      CHECK(exit_blocking_problem(of_task, "demo") == expected);
      task.is_alert = true;  // a past alert that only awaits its acknowledgement is no obstacle
      CHECK(exit_blocking_problem(of_task, "demo").empty());
      of_node.problems[0].subject = "c";
      CHECK(exit_blocking_problem(of_node, "demo").empty());
    }
  CHECK(silences == 2 * always.size() + if_critical.size());
  CHECK(exit_blocking_problem(status_at("a"), "demo") == "NOT_LEADER");
  CHECK(exit_blocking_problem({}, "demo") == "NO_ACCOUNT");
}

TEST_CASE("A disconnected broker stops the dead man's switch pings unless every market is closed") {
  NodeHealth health = status_at("b");
  HostedHealth& hosted = health.accounts[0].hosted;
  hosted.broker = "disconnected";
  CHECK(exit_blocking_problem(health, "demo") == "BROKER_DISCONNECTED");
  hosted.prices = {{"SPY", "100", 0, "closed"}};
  CHECK(exit_blocking_problem(health, "demo").empty());
  hosted.prices.push_back({"BTC", "100", 0, "current"});
  CHECK(exit_blocking_problem(health, "demo") == "BROKER_DISCONNECTED");
}

TEST_CASE("If the leader cannot deliver notifications, the first standby that can takes over") {
  const auto standing_in = [](const std::vector<DeliveryHealth>& rows) {
    std::string names;
    for (const char* node : {"a", "c"}) {
      NodeHealth health = status_at(node);
      health.deliveries = rows;
      if (must_take_over_delivery(health, "demo", "phone")) names += node;
    }
    return names;
  };
  const DeliveryHealth a_works{"a", "demo", "phone", ""}, b_fails{"b", "demo", "phone", "down"};
  CHECK(standing_in({a_works}).empty());  // the leader has not reported yet
  CHECK(standing_in({a_works, {"b", "demo", "chat", "down"}}).empty());
  CHECK(standing_in({a_works, b_fails}) == "a");
  CHECK(standing_in({a_works, {"b", "demo", "", "silent"}}) == "a");
  CHECK(standing_in({{"a", "demo", "phone", "down"}, b_fails}) == "ac");
}

TEST_CASE("A silent notifier and a failing dead man's switch are problems, and live trading without a notifier is a task") {
  const Symbol account("demo");
  DeliveryWatch watch, impatient(std::chrono::milliseconds(0));
  const auto task = [&] {
    NodeHealth health = status_at("b");
    watch.report_to(health);
    return health.accounts[0].hosted.tasks.empty() ? "" : health.accounts[0].hosted.tasks[0].code;
  };
  CHECK(task() == "NO_NOTIFIER");
  watch.expect(account, true);
  watch.take_report(notifier_report("ann", "", false));
  CHECK(task() == "NO_NOTIFIER");
  CHECK(watch.problems(account).empty());
  watch.take_report(notifier_report(DeadMansSwitch::name, "down"));
  CHECK(task().empty());
  CHECK(watch.problems(account).at(0).code == "SWITCH_FAILING");
  impatient.expect(account, true);
  CHECK(impatient.problems(account).at(0).code == "ALERTS_UNDELIVERED");
  impatient.expect(account, false);
  CHECK(impatient.problems(account).empty());
}
