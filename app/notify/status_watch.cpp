#include "app/notify/status_watch.hpp"

#include <algorithm>
#include <utility>

#include "node/core/alert_causes.hpp"

namespace tally {
namespace {

// A catch-up causes problems that end by themselves. These waits are longer than those of the node's own alerts.
constexpr std::int64_t settled_after_seconds = 10, unsettled_seconds_max = 135;
// Brief interruptions add up, until there has been none for a while.
constexpr std::int64_t flapping_downtime_ns = 180 * ns_per_s, flapping_calm_seconds = 300;

// If the node raises an alert for the row, that alert gets time to arrive first, because only it can be acknowledged.
std::int64_t seconds_until_due(const CodeRow& row) {
  const ProblemAlert& alert = row.problem.alert;
  return alert.kind == ProblemAlert::Kind::none ? 10 : alert.after_ms / 1'000 + 15;
}

// A transfer's task names the payee, and a problem of a file may quote the payment instructions.
bool may_quote_bank_details(const HealthProblem& row) {
  return row.row().screen == "transfers" || row.code.starts_with("CONFIG_");
}

AlertTriggered alert_of_row(const HealthProblem& row, Time at) {
  return {RuleId(row.code), row.severity == "info" ? Severity::info : critical_if(row.is_critical()), row.subject,
          may_quote_bank_details(row) ? std::string(row.row().label) + ". See the console's overview, or run `tally status`."
                                      : row.text + (row.text.ends_with('.') ? " " : ". ") + row.remedy,
          at};
}

HostedHealth with_all_rows(const NodeHealth& health, const AccountHealth& account) {
  HostedHealth hosted = account.hosted;
  hosted.problems.clear();
  hosted.tasks.clear();
  for (const auto& rows : {problems_of(account), problems_of(health), tasks_of(health, account)})
    for (HealthProblem row : rows) {
      if (row.subject.empty()) row.subject = account.account;  // as in the node's alerts
      if (!row.is_alert) hosted.problems.push_back(std::move(row));
    }
  return hosted;
}

}  // namespace

bool has_visible_end(std::string_view rule) { return row_of_code(rule).cause.match != CauseCheck::Match::unchecked; }

void StatusWatch::update(const NodeHealth& health, const std::string& account, Time steady) {
  const std::int64_t step_ns = steady - std::exchange(now_.steady, steady);
  const AccountHealth* status = health.find(account);
  is_complete_ = false;
  is_known_ = status && !status->leader.empty();
  if (!is_known_) return;  // the outbox reports a lost leader
  const auto before = std::exchange(rows_, {});
  if (interrupted_since_) downtime_ns_ += step_ns;
  hosted_ = with_all_rows(health, *status);
  if (hosted_.checked_at != 0) now_.checked = Time{hosted_.checked_at};
  is_complete_ = hosted_.checked_at != 0 && is_check_complete(hosted_);
  if (last_interrupted_ && has_lasted(*last_interrupted_, flapping_calm_seconds)) downtime_ns_ = 0;
  if (hosted_.catch_up.step.empty()) {
    interrupted_since_.reset();
  } else {
    interrupted_since_ = interrupted_since_.value_or(now_);
    last_interrupted_ = now_;
  }
  for (const HealthProblem& row : hosted_.problems) {
    if (row.severity == "info" && !row_of_code(row.code).sent_after_seconds) continue;
    const AlertGroups::Key key{row.code, row.subject};
    if (rows_.contains(key) && !row.is_critical()) continue;
    const WatchTime since = before.contains(key) ? before.at(key).since.value_or(now_) : now_;
    rows_.insert_or_assign(key, Row{alert_of_row(row, now_.checked), row.is_early ? std::nullopt : std::optional(since)});
  }
}

bool StatusWatch::has_lasted(WatchTime since, std::int64_t seconds) const {
  const std::int64_t on_node = since.checked == Time{} ? 0 : now_.checked - since.checked;
  return std::max(now_.steady - since.steady, on_node) >= seconds * ns_per_s;
}

std::vector<AlertTriggered> StatusWatch::due_rows() const {
  if (!is_known_) return {};
  const bool is_settled = !last_interrupted_ || has_lasted(*last_interrupted_, settled_after_seconds);
  std::vector<AlertTriggered> due;
  for (const auto& [key, row] : rows_) {
    const CodeRow& code = row_of_code(key.first);
    const std::int64_t seconds =
        row.alert.severity == Severity::info ? code.sent_after_seconds.value_or(0) : seconds_until_due(code);
    if (row.since &&
        has_lasted(*row.since, is_settled ? seconds : std::max({seconds, unsettled_seconds_max, brief_outage_seconds()})))
      due.push_back(row.alert);
  }
  return due;
}

bool StatusWatch::is_interruption_serious() const {
  const bool keeps_returning = downtime_ns_ >= std::max(flapping_downtime_ns, brief_outage_seconds() * ns_per_s);
  return interrupted_since_ &&
         (hosted_.exit_is_due || keeps_returning || has_lasted(*interrupted_since_, brief_outage_seconds()));
}

bool StatusWatch::is_present(const SentAlert& alert) const {
  return !is_cause_absent(hosted_, alert.rule, alert.subject, alert.at);
}

bool StatusWatch::has_ended(const SentAlert& alert) const {
  if (!is_complete_) return false;
  if (alert.is_of_status) {
    const auto listed = static_cast<std::size_t>(std::ranges::count(hosted_.problems, alert.rule, &HealthProblem::code));
    return listed < rows_per_code_max && !rows_.contains({alert.rule, alert.subject});
  }
  if (row_of_code(alert.rule).cause.match == CauseCheck::Match::any_on_live_clock && hosted_.clock != "live") return false;
  return alert.at <= hosted_.alerts_checked_through && !is_present(alert);
}

}  // namespace tally
