#include "node/core/alert_causes.hpp"

#include <algorithm>
#include <optional>

namespace tally {
namespace {

enum class CauseMatch : std::uint8_t { any_subject, same_subject };

struct CauseCheck {
  std::string_view rule;
  CauseMatch match = CauseMatch::any_subject;
  std::string_view codes[2]{};  // of the problems that show the cause, besides the rule itself
  bool needs_live_clock = false;
};

constexpr CauseCheck cause_checks[] = {
    {"ACCOUNT_CATCHING_UP"},
    {"BARS_STUCK", CauseMatch::any_subject, {"PRODUCT_STUCK"}},
    {"BROKER_DISCONNECTED"},
    {"CASH_MISSING"},
    {"CONFIRMATION_NEEDED"},
    {"DAILY_LOSS_EXCEEDED", CauseMatch::any_subject, {"TRADING_HALTED"}},
    {"DRAWDOWN_EXCEEDED", CauseMatch::any_subject, {"TRADING_HALTED"}},
    {"DRY_RUN"},
    {"ENTITY_STOPPED", CauseMatch::any_subject, {"ACTOR_STOPPED"}},
    {"ENTRIES_DENIED"},
    {"FORCED_FLAT_UNFILLED", CauseMatch::any_subject, {"PRODUCT_STUCK"}, true},
    {"LIMIT_MISSING"},
    {"NEGATIVE_EQUITY", CauseMatch::same_subject},
    {"NODE_LOST", CauseMatch::same_subject},
    {"NODE_NOT_READY"},
    {"NO_LEADER"},
    {"ORDER_IN_DOUBT", CauseMatch::same_subject},
    {"ORDER_UNANSWERED", CauseMatch::any_subject, {"ORDER_IN_DOUBT"}},
    {"ORDER_UNKNOWN", CauseMatch::any_subject, {"ORDER_IN_DOUBT", "PRODUCT_STUCK"}},
    {"POSITION_DRIFT", CauseMatch::same_subject, {"DRIFT_OPEN"}},
    {"POSITION_UNPROTECTED", CauseMatch::same_subject},
    {"PRICES_STALE"},
    {"PROCESS_DOWN"},
    {"PRODUCT_STUCK", CauseMatch::same_subject},
    {"STATUS_UNKNOWN"},
    {"STILL_IN_DOUBT", CauseMatch::any_subject, {"ORDER_IN_DOUBT"}},
    {"STRATEGY_FAILED", CauseMatch::any_subject, {"STRATEGY_PAUSED"}},
    {"STRATEGY_MISSING", CauseMatch::same_subject},
    {"STRATEGY_PAUSED", CauseMatch::same_subject},
    {"STRATEGY_STALLED", CauseMatch::same_subject},
    {"SUBSCRIPTION_IDLE", CauseMatch::same_subject},
    {"TRADING_HALTED"},
    {"WITHDRAWAL_COLLECTED", CauseMatch::any_subject, {"MONEY_TO_SEND"}},
};

const CauseCheck* cause_check_of(std::string_view rule) {
  const auto found = std::ranges::find(cause_checks, rule, &CauseCheck::rule);
  return found == std::end(cause_checks) ? nullptr : found;
}

// None if any subject may be affected.
std::optional<std::vector<std::string>> affected_subjects(const CauseCheck& check, const HostedHealth& hosted,
                                                          const std::vector<HealthProblem>& node_problems) {
  std::vector<std::string> subjects;
  for (const auto* rows : {&hosted.problems, &hosted.tasks, &node_problems})
    for (const HealthProblem& row : *rows)
      if (!row.is_alert && (row.code == check.rule || std::ranges::count(check.codes, row.code) > 0))
        subjects.push_back(row.subject);
  const bool complete = check.match == CauseMatch::same_subject && subjects.size() < rows_per_code_max;
  if (!subjects.empty() && !complete) return std::nullopt;
  return subjects;
}

}  // namespace

std::vector<EndedCause> ended_causes(const NodeHealth& health, const AccountHealth& account) {
  const HostedHealth& hosted = account.hosted;
  // Several checks pause during a catch-up.
  if (account.leader.empty() || hosted.alerts_checked_through == 0 || !hosted.catch_up.step.empty() ||
      is_cause_listed(hosted, "STATUS_UNKNOWN", ""))
    return {};
  const std::vector<HealthProblem> node_problems = problems_of(health);
  std::vector<EndedCause> ended;
  for (const CauseCheck& check : cause_checks) {
    if (check.needs_live_clock && hosted.clock != "live") continue;
    if (auto subjects = affected_subjects(check, hosted, node_problems))
      ended.push_back({std::string(check.rule), *std::move(subjects)});
  }
  return ended;
}

bool has_cause_ended(const NodeHealth& health, const AccountHealth& account, std::string_view rule, std::string_view subject,
                     std::int64_t at_ns) {
  const auto covers = [&](const EndedCause& cause) {
    return cause.rule == rule && std::ranges::count(cause.except, subject) == 0;
  };
  return at_ns <= account.hosted.alerts_checked_through && std::ranges::any_of(ended_causes(health, account), covers);
}

bool is_cause_checked(std::string_view rule) { return cause_check_of(rule) != nullptr; }

bool is_cause_listed(const HostedHealth& hosted, std::string_view rule, std::string_view subject) {
  const CauseCheck* check = cause_check_of(rule);
  const auto subjects = affected_subjects(check ? *check : CauseCheck{rule}, hosted, {});
  return !subjects || std::ranges::count(*subjects, subject) > 0;
}

std::vector<HealthProblem> tasks_of(const NodeHealth& health, const AccountHealth& account) {
  std::vector<HealthProblem> tasks = account.hosted.tasks;
  for (HealthProblem& task : tasks)
    if (task.is_alert && has_cause_ended(health, account, task.code, task.subject, task.since))
      task.text.insert(0, "The cause has ended. ");
  return tasks;
}

}  // namespace tally
