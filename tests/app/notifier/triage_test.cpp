// Tests of what reaches a phone, from the journal's alerts and from the status.
#include "app/notify/triage.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

struct WatchedPhone {
  NotifyDestination destination{.name = "phone", .severity = Severity::warning};
  Outbox outbox{{.repeat_seconds = 100, .heartbeat_seconds = 0}, true};
  StatusWatch status;
  Triage triage{destination, outbox, status};
  HostedHealth hosted{.clock = "live"};
  std::vector<HealthProblem> node_problems;
  AlertGroups open;
  Time now{ns_per_day};
  bool is_reachable = true;
  std::string last_text;

  void raise(RuleId rule, Severity severity, const std::string& subject = "demo", const std::string& text = "text") {
    const AlertTriggered alert{rule, severity, subject, text, now};
    fold_open_alerts(open, alert, 5);
    triage.add(alert, 5);
  }

  void lose_broker() {
    hosted.catch_up.step = "orders";
    hosted.problems = {problem_of(Code::BROKER_DISCONNECTED, "Lost.")};
    pass(5);
    raise(Code::BROKER_DISCONNECTED, Severity::critical);
  }

  void recover() {
    hosted = {.clock = "live"};
    node_problems.clear();
  }

  // Returns the rules that arrive meanwhile. A reminder is shown as "again".
  std::string pass(int seconds) {
    std::string received;
    for (int left = seconds; left > 0; left -= 5) {
      now = now + 5 * ns_per_s;
      hosted.checked_at = hosted.alerts_checked_through = now.ns;
      status.update({.node = "a", .accounts = {{.account = "demo", .leader = "a", .hosted = hosted}}, .problems = node_problems},
                    "demo", now);
      triage.update(open, 9);
      const auto due = outbox.take(triage.reminders(open), {now, true}, now);
      if (!due || !is_reachable) continue;
      outbox.delivered(*due, now);
      for (const AlertGroup& group : due->alerts) {
        received.append(received.empty() ? "" : " ")
            .append(due->kind == NotificationKind::reminder ? "again" : group.newest.rule.text());
        last_text = group.newest.text;
      }
    }
    return received;
  }
};

}  // namespace

TEST_CASE("Every row of the catalogue that turns the status red reaches the phone once, and so does its end") {
  const Severity severity = GENERATE(Severity::info, Severity::warning, Severity::critical);
  const bool has_alert = GENERATE(false, true);
  for (const CodeRow& row : code_rows()) {
    if (row.problem.meaning.empty()) continue;
    const std::string code(row.text), level = boost::describe::enum_to_string(severity, "");
    CAPTURE(code, level, has_alert);
    WatchedPhone phone;
    auto& rows = row.problem.is_task               ? phone.hosted.tasks
                 : row.problem.screen == "cluster" ? phone.node_problems
                                                   : phone.hosted.problems;
    rows.push_back({code, level, "Text."});
    if (has_alert) phone.triage.add({RuleId(code), severity, "demo", "Text.", phone.now}, 5);
    const bool is_sent = severity != Severity::info || row.sent_after_seconds;
    const ProblemAlert& alert = row.problem.alert;
    CHECK(phone.pass(static_cast<int>(alert.after_ms / 1'000) + row.sent_after_seconds.value_or(0) + 70) ==
          (is_sent ? code : ""));
    phone.triage.restore(phone.triage.sent());
    CHECK(phone.pass(30).empty());
    phone.recover();
    const std::string end(text_of(alert.recovery_text.empty() ? Code::ALERT_ENDED : alert.recovery));
    CHECK(phone.pass(30) == (is_sent ? end : ""));
    CHECK(phone.triage.sent().empty());
  }
}

TEST_CASE("A stop that fired and a month to close reach a phone that takes warnings, but no investor gets the status") {
  WatchedPhone phone, urgent, investor;
  urgent.destination.severity = Severity::critical;
  investor.destination.investor = InvestorId("ann");
  for (WatchedPhone* one : {&phone, &urgent}) one->raise(Code::STOP_TRIGGERED, Severity::info);
  for (WatchedPhone* one : {&phone, &urgent, &investor}) one->hosted.tasks = {problem_of(Code::PERIOD_TO_CLOSE, "Ended.")};
  CHECK(phone.pass(400) == "STOP_TRIGGERED PERIOD_TO_CLOSE");
  CHECK(urgent.pass(60).empty());
  CHECK(investor.pass(60).empty());
}

TEST_CASE("A disconnection is sent after a minute or once it delays an exit, and its reminders end with it") {
  WatchedPhone phone;
  phone.destination.severity = Severity::info;
  phone.lose_broker();
  CHECK(phone.pass(30).empty());
  CHECK(phone.triage.delivered_through(9) == 4);
  std::string end = "BROKER_RECONNECTED";
  SECTION("It is brief") {
    phone.raise(Code::PRICES_STALE, Severity::warning);
    end.clear();
  }
  SECTION("It lasts") {
    CHECK(phone.pass(25).empty());
    CHECK(phone.pass(105) == "BROKER_DISCONNECTED again");
  }
  SECTION("An exit waits") {
    phone.hosted.exit_is_due = true;
    CHECK(phone.pass(5) == "BROKER_DISCONNECTED");
  }
  phone.recover();
  phone.raise(Code::BROKER_RECONNECTED, Severity::info);
  CHECK(phone.pass(400) == end);
  CHECK(phone.triage.delivered_through(9) == 9);
  phone.lose_broker();
  CHECK(phone.pass(30).empty());  // the old alert does not come back
}

TEST_CASE("A broker's nightly pause is reported only if it lasts too long, or into the market's hours") {
  WatchedPhone phone;
  phone.hosted.broker_pause_ms = 1'200'000;
  phone.lose_broker();
  CHECK(phone.pass(900).empty());
  SECTION("It ends") {
    phone.recover();
    CHECK(phone.pass(900).empty());
  }
  SECTION("It lasts") { CHECK(phone.pass(330) == "BROKER_DISCONNECTED"); }
  SECTION("The market opens") {
    phone.hosted.broker_pause_ms = 0;
    CHECK(phone.pass(5) == "BROKER_DISCONNECTED");
  }
}

TEST_CASE("A connection that keeps dropping is reported, although each outage is brief") {
  WatchedPhone phone;
  std::string received;
  for (int outage = 0; outage < 4; ++outage) {
    CHECK(received.empty());
    phone.lose_broker();
    received = phone.pass(45);
    phone.recover();
    phone.pass(15);
  }
  CHECK(received == "BROKER_DISCONNECTED");
}

TEST_CASE("An end follows its alert, and is withdrawn if the cause returns before its delivery") {
  WatchedPhone phone;
  phone.is_reachable = false;
  phone.raise(Code::DISK_LOW, Severity::warning);
  phone.pass(60);
  phone.is_reachable = true;
  CHECK(phone.pass(5) == "DISK_LOW");
  phone.is_reachable = false;
  phone.pass(400);
  phone.node_problems = {problem_of(Code::DISK_LOW, "Full.")};
  phone.raise(Code::DISK_LOW, Severity::warning);
  phone.is_reachable = true;
  CHECK(phone.pass(60) == "DISK_LOW");
}

TEST_CASE("An alert covers the row that shows its cause, and a catch-up ends nothing") {
  WatchedPhone phone;
  phone.hosted.problems = {problem_of(Code::DRIFT_OPEN, "Drift.", "SPY")};
  phone.raise(Code::POSITION_DRIFT, Severity::critical, "SPY");
  CHECK(phone.pass(60) == "POSITION_DRIFT");
  phone.hosted = {.clock = "live", .catch_up = {"bars"}};
  CHECK(phone.pass(20).empty());
  phone.recover();
  CHECK(phone.pass(400) == "ALERT_ENDED");
}

TEST_CASE("A missing backup reaches a phone that takes warnings") {
  WatchedPhone phone;
  phone.hosted.tasks = {problem_of(Code::NO_BACKUP, "None.")};
  CHECK(phone.pass(310) == "NO_BACKUP");
}

TEST_CASE("A phone gets one message for each payout that must be sent, and none for any other") {
  WatchedPhone phone, everything, investor;
  everything.destination.severity = Severity::info;
  investor.destination.investor = InvestorId("ann");
  for (WatchedPhone* one : {&phone, &everything, &investor}) {
    one->raise(Code::WITHDRAWAL_BOOKED, Severity::info, "ann");
    one->raise(Code::WITHDRAWAL_COLLECTED, Severity::warning, "ann");
  }
  CHECK(everything.pass(5) == "WITHDRAWAL_COLLECTED WITHDRAWAL_BOOKED");
  CHECK(investor.pass(5) == "WITHDRAWAL_COLLECTED WITHDRAWAL_BOOKED");
  CHECK(phone.pass(5) == "WITHDRAWAL_COLLECTED");

  WatchedPhone other;
  other.raise(Code::WITHDRAWAL_BOOKED, Severity::info, "ann");
  CHECK(other.pass(400).empty());
  for (const char* transfer : {"1", "2"}) {
    other.hosted.tasks.push_back(problem_of(Code::MONEY_TO_SEND, "Not sent.", transfer));
    CHECK(other.pass(400) == "MONEY_TO_SEND");
  }
}

TEST_CASE("The alert of a collected withdrawal replaces the task of its own transfer, and of no other") {
  WatchedPhone phone;
  const auto collect = [&](const std::string& number, const char* investor, Severity severity) {
    phone.hosted.tasks.push_back(problem_of(Code::MONEY_TO_SEND, "Not sent.", number));
    phone.raise(Code::WITHDRAWAL_COLLECTED, severity, investor, "Transfer " + number + ", a withdrawal of 1,000, is collected.");
  };
  collect("11", "ann", Severity::warning);
  CHECK(phone.pass(400) == "WITHDRAWAL_COLLECTED");
  collect("12", "ann", Severity::warning);
  CHECK(phone.pass(400) == "WITHDRAWAL_COLLECTED");
  collect("1", GENERATE("ann", "bob"), Severity::info);  // an operator requested it, so the phone does not take its alert
  CHECK(phone.pass(400) == "MONEY_TO_SEND");
  CHECK(phone.triage.follows({"MONEY_TO_SEND", "1"}));
  CHECK(phone.pass(400).empty());
}

TEST_CASE("A phone that works again is told of undelivered alerts only if the problem lasts") {
  WatchedPhone phone;
  phone.triage.set_failing(true);
  phone.node_problems = {problem_of(Code::ALERTS_UNDELIVERED, "No URL.", "a")};
  phone.raise(Code::ALERTS_UNDELIVERED, Severity::warning, "a");
  CHECK(phone.pass(400).empty());
  phone.triage.set_failing(false);
  CHECK(phone.pass(15).empty());
  const bool lasts = GENERATE(false, true);
  if (!lasts) phone.recover();
  CHECK(phone.pass(60) == (lasts ? "ALERTS_UNDELIVERED" : ""));
  CHECK(phone.triage.delivered_through(9) == 9);
}

TEST_CASE("A message leads with an incomplete restore, and then with the most severe alerts") {
  WatchedPhone phone;
  phone.raise(Code::BACKUP_FAILING, Severity::warning);
  phone.raise(Code::FACT_MISMATCH, Severity::critical);
  phone.raise(Code::RESTORE_INCOMPLETE, Severity::critical);
  CHECK(phone.pass(5) == "RESTORE_INCOMPLETE FACT_MISMATCH BACKUP_FAILING");
}

TEST_CASE("A transfer is sent once there is something to confirm, and ends only with its task") {
  WatchedPhone phone;
  HealthProblem& task = phone.hosted.tasks.emplace_back(problem_of(Code::TRANSFER_OPEN, "Not confirmed.", "7"));
  task.is_early = true;
  CHECK(phone.pass(600).empty());
  task.is_early = false;
  CHECK(phone.pass(290).empty());
  CHECK(phone.pass(20) == "TRANSFER_OPEN");
  task.is_early = true;
  CHECK(phone.pass(60).empty());
  phone.recover();
  CHECK(phone.pass(30) == "ALERT_ENDED");
}

TEST_CASE("A task's bank details are not sent") {
  WatchedPhone phone;
  phone.hosted.tasks = {problem_of(Code::MONEY_TO_SEND, "A withdrawal to DE89.")};
  CHECK(phone.pass(310) == "MONEY_TO_SEND");
  CHECK(phone.last_text.find("DE89") == std::string::npos);
}

TEST_CASE("A flood of alerts is followed up to a bound") {
  WatchedPhone phone;
  for (int number = 0; number < 150; ++number) phone.raise(Code::NEGATIVE_EQUITY, Severity::critical, std::to_string(number));
  CHECK(std::ssize(phone.triage.sent()) == Triage::subjects_per_rule_max);
  CHECK(phone.triage.reminders(phone.open).groups().size() == 150);
}
