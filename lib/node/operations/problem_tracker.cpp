#include "node/operations/problem_tracker.hpp"

#include <algorithm>
#include <utility>

#include "node/core/alert_causes.hpp"
#include "node/core/remedies.hpp"

namespace tally {
namespace {

struct ProblemAlert {
  std::string_view code;
  std::string_view recovery_code;
  std::string_view recovery_text;
  std::int64_t after_ms = outage_alert_after_ms;
  bool becomes_critical = false;
};

// The entities raise the alerts for halts, drifts and stopped actors.
constexpr ProblemAlert problem_alerts[] = {
    {"BROKER_DISCONNECTED", "BROKER_RECONNECTED", "The broker is connected again."},
    {"PRICES_STALE", "PRICES_CURRENT", "All prices are current again."},
    {"LIMIT_MISSING", "LIMITS_SET", "All risk limits are set."},
    {"ENTRIES_DENIED", "ENTRIES_ALLOWED", "The risk limits allow entries again."},
    {"RATE_MISSING", "RATE_CURRENT", "The exchange rate is no longer missing."},
    {"RATE_STALE", "RATE_CURRENT", "The exchange rate is no longer stale."},
    {"MARGIN_LOW", "MARGIN_RESTORED", "The margin allows entries again.", 0},
    {"STRATEGY_PAUSED", "STRATEGY_RECOVERED", "The strategy is no longer paused."},
    {"STRATEGY_STALLED", "STRATEGY_RECOVERED", "The strategy is no longer stalled."},
    {"STRATEGY_MISSING", "STRATEGY_RECOVERED", "No position follows the missing strategy any more."},
    {"POSITION_UNPROTECTED", "POSITION_RESOLVED", "The position no longer opposes its source."},
    {"SUBSCRIPTION_IDLE", "SUBSCRIPTION_RESOLVED", "The subscription no longer waits for signals that cannot come."},
    {"PRODUCT_STUCK", "PRODUCT_RECOVERED", "The product is no longer stuck."},
    {"EXIT_OVERDUE", "EXIT_COMPLETED", "The exit is no longer overdue."},
    {"ENTRY_MISSED", "ENTRY_RESOLVED", "The missed entry no longer needs a decision.", 0},
    {"ENTRY_DELAYED", "ENTRY_WAIT_ENDED", "The entry no longer waits."},
    {"STOP_NOT_RESTING", "STOP_RESTORED", "The protective stop rests at the broker again, or is no longer needed."},
    {"KEY_EXPIRING", "KEY_RENEWED", "The broker's API key no longer expires soon."},
    {"ORDER_IN_DOUBT", "ORDER_RESOLVED", "The order's outcome is known now.", 30'000},
    {"ACCOUNT_CATCHING_UP", "CATCH_UP_ENDED", "The account is no longer catching up.", 600'000, true},
    {"STATUS_UNKNOWN", "STATUS_KNOWN", "The health check works again."},
};

// A normal start or wake can cause these.
constexpr std::string_view settling_codes[] = {"ACCOUNT_CATCHING_UP", "BROKER_DISCONNECTED", "ENTRY_DELAYED",
                                               "EXIT_OVERDUE",        "ORDER_IN_DOUBT",      "PRODUCT_STUCK",
                                               "STRATEGY_PAUSED",     "STRATEGY_STALLED",    "STOP_NOT_RESTING"};
constexpr std::int64_t settling_ns_max = 120 * ns_per_s;
constexpr std::int64_t settling_tail_ns = outage_alert_after_ms * ns_per_ms;  // after the catch-up

const ProblemAlert* alert_of_problem(std::string_view code) {
  const auto found = std::ranges::find(problem_alerts, code, &ProblemAlert::code);
  return found == std::end(problem_alerts) ? nullptr : found;
}

std::string text_with_remedy(const HealthProblem& problem) {
  return problem.text + (problem.text.ends_with('.') ? " " : ". ") +
         (problem.remedy.empty() ? remedy_for(problem.code, problem.subject) : problem.remedy);
}

}  // namespace

void ProblemTracker::note_start(Time now) { settling_ = Settling{now, now}; }

// A series of short wakes must not postpone an alert for ever.
void ProblemTracker::note_wake(Time now) {
  if (!postpones_) settling_ = Settling{now, now, true};
}

// After a wake, it takes a moment until the lost connection is noticed. After a start, a lost connection is a new fault.
bool ProblemTracker::is_settling(const HostedHealth& health, Time now) {
  if (!settling_) return false;
  const bool lost_again = !settling_->is_wake && settling_->has_connected && health.broker == "disconnected";
  if (health.broker == "connected") settling_->has_connected = true;
  if (!health.catch_up.step.empty()) settling_->behind_at = now;
  if (lost_again || now < settling_->began || now - settling_->began >= settling_ns_max ||
      now - settling_->behind_at >= settling_tail_ns)
    settling_.reset();
  return settling_.has_value();
}

std::vector<AlertTriggered> ProblemTracker::update(HostedHealth& health, Time now) {
  std::map<std::string, std::size_t> counts;
  std::erase_if(health.problems, [&](const HealthProblem& problem) { return ++counts[problem.code] > rows_per_code_max; });
  std::vector<AlertTriggered> alerts;
  const auto before = std::exchange(tracked_, {});
  const bool settling = is_settling(health, now);
  postpones_ = false;
  for (HealthProblem& problem : health.problems) {
    const std::pair key(problem.code, problem.subject);
    Tracked& tracked = tracked_.try_emplace(key, before.contains(key) ? before.at(key) : Tracked{now}).first->second;
    tracked.since = std::min(tracked.since, now);  // the clock may have been set back
    problem.since = tracked.since.ns;
    if (problem.code == "BROKER_DISCONNECTED") health.broker_lost_at = problem.since;
    if (problem.code == "PRICES_STALE") health.stale_since = problem.since;
    const ProblemAlert* alert = alert_of_problem(problem.code);
    if (!alert || (now - tracked.since) / ns_per_ms < alert->after_ms) continue;
    if (settling && !tracked.alerted && std::ranges::count(settling_codes, problem.code) > 0) {
      postpones_ = true;
      if (problem.code == "BROKER_DISCONNECTED" && !std::exchange(tracked.warned, true))
        alerts.push_back({RuleId(problem.code), Severity::warning, problem.subject, text_with_remedy(problem), now});
      continue;
    }
    if (alert->becomes_critical) problem.severity = "critical";
    if (!std::exchange(tracked.alerted, true))
      alerts.push_back({RuleId(problem.code), problem.is_critical() ? Severity::critical : Severity::warning, problem.subject,
                        text_with_remedy(problem), now});
  }
  // With the close-out on, the treasury raises this alert as a warning. An equity near the level must not repeat it.
  for (const auto& [key, tracked] : before)
    if (key.first == "EQUITY_LOW" && now - tracked.since < ns_per_day) tracked_.emplace(key, tracked);
  for (const HealthProblem& task : health.tasks)
    if (task.code == "EQUITY_LOW" && task.severity == "info" &&
        tracked_.insert_or_assign({task.code, task.subject}, Tracked{now}).second)
      alerts.push_back({RuleId(task.code), Severity::info, task.subject, text_with_remedy(task), now});
  for (const auto& [key, tracked] : before)
    if (const ProblemAlert* alert = alert_of_problem(key.first);
        alert && (tracked.alerted || tracked.warned) && !tracked_.contains(key))
      alerts.push_back({RuleId(alert->recovery_code), Severity::info, key.second, std::string(alert->recovery_text), now});
  std::ranges::stable_partition(health.problems, &HealthProblem::is_critical);
  return alerts;
}

}  // namespace tally
