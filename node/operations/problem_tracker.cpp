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
    {"ORDER_IN_DOUBT", "ORDER_RESOLVED", "The order's outcome is known now.", 30'000},
    {"ACCOUNT_CATCHING_UP", "CATCH_UP_ENDED", "The account is no longer catching up.", 600'000, true},
    {"STATUS_UNKNOWN", "STATUS_KNOWN", "The health check works again."},
};

const ProblemAlert* alert_of_problem(std::string_view code) {
  const auto found = std::ranges::find(problem_alerts, code, &ProblemAlert::code);
  return found == std::end(problem_alerts) ? nullptr : found;
}

std::string text_with_remedy(const HealthProblem& problem) {
  return problem.text + (problem.text.ends_with('.') ? " " : ". ") +
         (problem.remedy.empty() ? remedy_for(problem.code, problem.subject) : problem.remedy);
}

}  // namespace

std::vector<AlertTriggered> ProblemTracker::update(HostedHealth& health, Time now) {
  std::map<std::string, std::size_t> counts;
  std::erase_if(health.problems, [&](const HealthProblem& problem) { return ++counts[problem.code] > rows_per_code_max; });
  std::vector<AlertTriggered> alerts;
  const auto before = std::exchange(tracked_, {});
  for (HealthProblem& problem : health.problems) {
    const std::pair key(problem.code, problem.subject);
    Tracked& tracked = tracked_.try_emplace(key, before.contains(key) ? before.at(key) : Tracked{now}).first->second;
    tracked.since = std::min(tracked.since, now);  // the clock may have been set back
    problem.since = tracked.since.ns;
    if (problem.code == "BROKER_DISCONNECTED") health.broker_lost_at = problem.since;
    if (problem.code == "PRICES_STALE") health.stale_since = problem.since;
    const ProblemAlert* alert = alert_of_problem(problem.code);
    if (!alert || (now - tracked.since) / ns_per_ms < alert->after_ms) continue;
    if (alert->becomes_critical) problem.severity = "critical";
    if (!std::exchange(tracked.alerted, true))
      alerts.push_back({RuleId(problem.code), problem.is_critical() ? Severity::critical : Severity::warning, problem.subject,
                        text_with_remedy(problem), now});
  }
  for (const auto& [key, tracked] : before)
    if (const ProblemAlert* alert = alert_of_problem(key.first); alert && tracked.alerted && !tracked_.contains(key))
      alerts.push_back({RuleId(alert->recovery_code), Severity::info, key.second, std::string(alert->recovery_text), now});
  std::ranges::stable_partition(health.problems, &HealthProblem::is_critical);
  return alerts;
}

}  // namespace tally
