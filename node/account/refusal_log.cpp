// Rate-limited alerts for input that failed validation. `machine` is the system time, and `now` is the account's time.
#include "node/account/refusal_log.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace tally {

std::optional<AlertTriggered> RefusalLog::take(const boundary::Refusal& refusal, Time machine, Time now) {
  std::lock_guard lock(mutex_);
  RuleAlerts& alerts = alerts_[refusal.rule];
  ++alerts.count;
  const std::int64_t since_last_alert = machine - alerts.last;
  if (alerts.count > 1 && since_last_alert >= 0 && since_last_alert < alerts.pause_ns) return std::nullopt;
  const bool is_recurring = alerts.count > 1 && since_last_alert < 2 * alerts.pause_ns;
  alerts.pause_ns = is_recurring ? std::min(2 * alerts.pause_ns, pause_last_ns) : pause_first_ns;
  alerts.last = machine;
  AlertTriggered alert{refusal.rule, Severity::critical, refusal.subject, "refused: " + refusal.reason, now};
  if (alerts.count > 1) alert.text += " (" + std::to_string(alerts.count) + " refusals of this kind since the node started)";
  spdlog::error("{} {}: {}", alert.rule.text(), alert.subject, alert.text);
  return alert;
}

// Whether an invalid report may trigger a reconciliation. The limit is a token bucket.
bool RefusalLog::may_ask(Time machine) {
  std::lock_guard lock(mutex_);
  const Time full_bucket_time = machine + -request_burst_max * request_interval_ns;
  budget_used_until_ = std::clamp(budget_used_until_, full_bucket_time, machine);  // the clock may have been set back
  if (budget_used_until_ > machine + -request_interval_ns) return false;
  budget_used_until_ = budget_used_until_ + request_interval_ns;
  return true;
}

bool RefusalLog::is_first(const ExecutionId& report_id) {
  std::lock_guard lock(mutex_);
  if (std::ranges::find(seen_ids_, report_id) != seen_ids_.end()) return false;
  seen_ids_.push_back(report_id);
  if (seen_ids_.size() > seen_ids_max) seen_ids_.pop_front();
  return true;
}

}  // namespace tally
