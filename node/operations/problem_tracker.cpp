// Tracks health problems over time. A lasting problem raises one alert, and a recovery alert when it ends. Some alerts are
// postponed during the settling period, which is up to two minutes after a start or after the machine wakes from sleep.
#include "node/operations/problem_tracker.hpp"

#include <algorithm>
#include <utility>

#include "messages/codes.hpp"
#include "node/core/alert_causes.hpp"

namespace tally {
namespace {

constexpr std::int64_t settling_ns_max = 120 * ns_per_s;
constexpr std::int64_t settling_tail_ns = outage_alert_after_ms * ns_per_ms;  // grace period after the catch-up ends

// The alert settings for a problem code, or null if the tracker does not raise that alert.
const ProblemAlert* alert_of_problem(std::string_view code) {
  const ProblemAlert& alert = row_of_code(code).problem.alert;
  return alert.kind == ProblemAlert::Kind::tracked || alert.kind == ProblemAlert::Kind::tracked_after_settling ? &alert : nullptr;
}

// The risk authority only warns of a price jump, because it does not know whether the jump blocks a stop that the node watches.
bool needs_critical_alert(const HealthProblem& problem, std::int64_t lasted_ns) {
  constexpr std::int64_t next_quote_ns = 10 * ns_per_s;
  return problem.code == Code::PRICE_UNCONFIRMED && problem.is_critical() && lasted_ns >= next_quote_ns;
}

std::string text_with_remedy(const HealthProblem& problem) {
  return problem.text + (problem.text.ends_with('.') ? " " : ". ") + problem.remedy;
}

// Keeps the first rows of each code, and appends the number of omitted rows to the last one kept.
template <class Row, class Key>
void bound_each_code(std::vector<Row>& rows, Key Row::*code) {
  std::map<Key, std::size_t> totals, kept;
  for (const Row& row : rows) ++totals[row.*code];
  for (Row& row : rows) {
    if (++kept[row.*code] != rows_per_code_max || totals[row.*code] <= rows_per_code_max) continue;
    const std::string more = " (and " + std::to_string(totals[row.*code] - rows_per_code_max) + " more)";
    row.text += more;
    if constexpr (std::same_as<Row, HealthProblem>)
      if (!row.plain_text.empty()) row.plain_text += more;
  }
  kept.clear();
  std::erase_if(rows, [&](const Row& row) { return ++kept[row.*code] > rows_per_code_max; });
}

}  // namespace

void ProblemTracker::note_start(Time now) { settling_ = Settling{now, now}; }

// Repeated short sleeps of the machine must not postpone an alert forever.
void ProblemTracker::note_wake(Time now) {
  if (!postpones_) settling_ = Settling{now, now, true};
}

// After the machine wakes from sleep, a lost connection takes a moment to be noticed. After a start, a lost connection is a new
// fault and ends the grace period.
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
  std::ranges::stable_partition(health.problems, &HealthProblem::is_critical);  // so that the row limit drops no critical problem
  std::vector<AlertTriggered> alerts;
  const auto before = std::exchange(tracked_, {});
  const bool settling = is_settling(health, now);
  postpones_ = false;
  for (HealthProblem& problem : health.problems) {
    const std::pair key(problem.code, problem.subject);
    Tracked& tracked = tracked_.try_emplace(key, before.contains(key) ? before.at(key) : Tracked{now}).first->second;
    tracked.since = std::min(tracked.since, now);  // the clock may have been set back
    problem.since = tracked.since.ns;
    if (problem.code == Code::BROKER_DISCONNECTED) health.broker_lost_at = problem.since;
    if (problem.code == Code::PRICES_STALE) health.stale_since = problem.since;
    if (needs_critical_alert(problem, now - tracked.since) && !std::exchange(tracked.alerted, Severity::critical))
      alerts.push_back({RuleId(problem.code), Severity::critical, problem.subject, text_with_remedy(problem), now});
    const ProblemAlert* alert = alert_of_problem(problem.code);
    if (!alert || (now - tracked.since) / ns_per_ms < alert->after_ms) continue;
    if (settling && !tracked.alerted && alert->kind == ProblemAlert::Kind::tracked_after_settling) {
      postpones_ = true;
      if (problem.code == Code::BROKER_DISCONNECTED && !std::exchange(tracked.warned, true))
        alerts.push_back({RuleId(problem.code), Severity::warning, problem.subject, text_with_remedy(problem), now});
      continue;
    }
    if (problem.code == Code::ACCOUNT_CATCHING_UP) problem.severity = "critical";
    // A warning that becomes critical is raised again, because many phones receive only critical alerts.
    if (const Severity severity = critical_if(problem.is_critical()); tracked.alerted < severity) {
      tracked.alerted = severity;
      alerts.push_back({RuleId(problem.code), severity, problem.subject, text_with_remedy(problem), now});
    }
  }
  // EQUITY_LOW is raised here only if automatic close-out is off. Otherwise the treasury raises it as a warning. It is remembered
  // for a day, so that equity hovering around the threshold does not repeat the alert.
  for (const auto& [key, tracked] : before)
    if (key.first == Code::EQUITY_LOW && now - tracked.since < ns_per_day) tracked_.emplace(key, tracked);
  for (const HealthProblem& task : health.tasks)
    if (task.code == Code::EQUITY_LOW && task.severity == "info" &&
        tracked_.insert_or_assign({task.code, task.subject}, Tracked{now}).second)
      alerts.push_back({RuleId(task.code), Severity::info, task.subject, text_with_remedy(task), now});
  for (const auto& [key, tracked] : before)
    if (const ProblemAlert* alert = alert_of_problem(key.first);
        alert && (tracked.alerted || tracked.warned) && !tracked_.contains(key))
      alerts.push_back({alert->recovery, Severity::info, key.second, std::string(alert->recovery_text), now});
  std::ranges::stable_partition(health.problems, &HealthProblem::is_critical);
  bound_each_code(health.problems, &HealthProblem::code);
  bound_each_code(alerts, &AlertTriggered::rule);
  return alerts;
}

}  // namespace tally
