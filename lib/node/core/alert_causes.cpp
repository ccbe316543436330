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
    {"ADAPTER_OUTDATED"},
    {"ADDRESS_MISSING", CauseMatch::same_subject},
    {"ALERTS_UNDELIVERED", CauseMatch::same_subject},
    {"APPROVAL_NEEDED", CauseMatch::any_subject, {"APPROVAL_PENDING", "USER_APPROVAL_PENDING"}},
    {"BARS_STUCK", CauseMatch::any_subject, {"PRODUCT_STUCK"}},
    {"BROKER_DISCONNECTED"},
    {"CANCEL_WITHOUT_EFFECT", CauseMatch::same_subject},
    {"CASH_MISSING"},
    {"CLOCK_APART", CauseMatch::same_subject},
    {"CLOCK_UNVERIFIED", CauseMatch::same_subject},
    {"CLOCK_WRONG", CauseMatch::same_subject},
    {"CLOSE_OUT_WAITING", CauseMatch::same_subject},
    {"CONFIRMATION_NEEDED"},
    {"DAILY_LOSS_EXCEEDED", CauseMatch::any_subject, {"TRADING_HALTED"}},
    {"DAILY_LOSS_PAUSE"},
    {"DISK_LOW", CauseMatch::same_subject},
    {"DRAWDOWN_EXCEEDED", CauseMatch::any_subject, {"TRADING_HALTED"}},
    {"DRY_RUN"},
    {"ENTITY_STOPPED", CauseMatch::any_subject, {"ACTOR_STOPPED"}},
    {"ENTRIES_DENIED"},
    {"ENTRY_DELAYED", CauseMatch::same_subject},
    {"ENTRY_MISSED", CauseMatch::same_subject},
    {"EQUITY_LOW", CauseMatch::same_subject},
    {"EXECUTIONS_MISSING", CauseMatch::any_subject, {"PRODUCT_STUCK"}},
    {"EXIT_HELD", CauseMatch::same_subject, {"DRIFT_OPEN"}},
    {"EXIT_OVERDUE", CauseMatch::same_subject},
    {"EXIT_UNCHECKED", CauseMatch::any_subject, {"DRIFT_OPEN", "NOT_RECONCILED"}},
    {"EXPIRY_APPROACHING", CauseMatch::same_subject},
    {"FEES_DEFERRED"},
    {"FILLS_MISSING", CauseMatch::any_subject, {"PRODUCT_STUCK"}},
    {"FORCED_FLAT_UNFILLED", CauseMatch::same_subject},
    {"FOREIGN_CASH_MISSING", CauseMatch::any_subject, {"CASH_UNASSIGNED"}},
    {"GROSS_NOTIONAL_EXCEEDED"},
    {"GROUP_EXIT_UNFILLED", CauseMatch::same_subject},
    {"INPUT_QUARANTINED", CauseMatch::any_subject, {"TRADING_HALTED"}},
    {"KEY_EXPIRING"},
    {"KEY_REFUSED", CauseMatch::any_subject, {"BROKER_DISCONNECTED"}},
    {"LEVERAGE_EXCEEDED"},
    {"LIMIT_MISSING"},
    {"LINK_DOWN", CauseMatch::same_subject},
    {"LINK_SLOW", CauseMatch::same_subject},
    {"LIVE_REVOKED", CauseMatch::any_subject, {"DRY_RUN"}},
    {"MARGIN_LOW"},
    {"NEGATIVE_EQUITY", CauseMatch::same_subject},
    {"NODE_LOST", CauseMatch::same_subject},
    {"NODE_NOT_READY"},
    {"NO_FAILOVER", CauseMatch::same_subject},
    {"NO_LEADER"},
    {"NO_LEASE", CauseMatch::same_subject},
    {"NO_NETWORK", CauseMatch::same_subject},
    {"ORDER_FORGOTTEN", CauseMatch::any_subject, {"ORDER_IN_DOUBT", "PRODUCT_STUCK"}},
    {"ORDER_IN_DOUBT", CauseMatch::same_subject},
    {"ORDER_UNANSWERED", CauseMatch::any_subject, {"ORDER_IN_DOUBT"}},
    {"ORDER_UNKNOWN", CauseMatch::any_subject, {"ORDER_IN_DOUBT", "PRODUCT_STUCK"}},
    {"POSITION_DRIFT", CauseMatch::same_subject, {"DRIFT_OPEN"}},
    {"POSITION_UNPROTECTED", CauseMatch::same_subject},
    {"PRICES_STALE"},
    {"PRICE_UNCONFIRMED", CauseMatch::same_subject},
    {"PROCESS_DOWN"},
    {"PRODUCT_STUCK", CauseMatch::same_subject},
    {"PROVIDER_WITHOUT_TOKEN", CauseMatch::same_subject},
    {"RATE_MISSING", CauseMatch::same_subject},
    {"RATE_STALE", CauseMatch::same_subject},
    {"RECONCILIATION_UNSETTLED"},
    {"REDUCTION_UNFILLED", CauseMatch::same_subject},
    {"STATUS_UNKNOWN"},
    {"STILL_IN_DOUBT", CauseMatch::any_subject, {"ORDER_IN_DOUBT"}},
    {"STOP_NOT_RESTING", CauseMatch::same_subject},
    {"STOP_REFUSED", CauseMatch::same_subject, {"STOP_NOT_RESTING"}},
    {"STRATEGY_FAILED", CauseMatch::any_subject, {"STRATEGY_PAUSED"}},
    {"STRATEGY_MISSING", CauseMatch::same_subject},
    {"STRATEGY_PAUSED", CauseMatch::same_subject},
    {"STRATEGY_STALLED", CauseMatch::same_subject},
    {"SUBSCRIPTION_IDLE", CauseMatch::same_subject},
    {"SWITCH_FAILING", CauseMatch::same_subject},
    {"TOKEN_EXPIRING", CauseMatch::same_subject},
    {"TRADING_HALTED"},
    {"VENUE_REFUSED", CauseMatch::any_subject, {"BROKER_DISCONNECTED"}},
    {"VENUE_UNREACHABLE"},
    {"WARM_UP_FAILED", CauseMatch::any_subject, {"STRATEGY_WARMING_UP"}, true},
    {"WITHDRAWAL_COLLECTED", CauseMatch::any_subject, {"MONEY_TO_SEND"}},
    {"WITHDRAWAL_WAITING", CauseMatch::same_subject},
    {"WORKER_FAILING"},
    {"WORKER_SILENT"},
};

const CauseCheck* cause_check_of(std::string_view rule) {
  const auto found = std::ranges::find(cause_checks, rule, &CauseCheck::rule);
  return found == std::end(cause_checks) ? nullptr : found;
}

// None if any subject may be affected.
std::optional<std::vector<std::string>> affected_subjects(const CauseCheck& check, const HostedHealth& hosted,
                                                          const std::vector<HealthProblem>& node_problems,
                                                          const std::vector<AlertCause>& causes) {
  std::vector<std::string> subjects;
  for (const AlertCause& cause : causes)
    if (cause.rule == check.rule) subjects.push_back(cause.subject);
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
    if (auto subjects = affected_subjects(check, hosted, node_problems, hosted.alert_causes))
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

bool is_cause_absent(const HostedHealth& hosted, std::string_view rule, std::string_view subject, std::int64_t at_ns) {
  const CauseCheck* check = cause_check_of(rule);
  if (!check) return false;
  std::vector<AlertCause> causes = hosted.alert_causes;
  std::erase_if(causes, [&](const AlertCause& cause) { return cause.since > at_ns; });
  const auto subjects = affected_subjects(*check, hosted, {}, causes);
  return subjects && std::ranges::count(*subjects, subject) == 0;
}

bool is_cause_listed(const HostedHealth& hosted, std::string_view rule, std::string_view subject) {
  const CauseCheck* check = cause_check_of(rule);
  const auto subjects = affected_subjects(check ? *check : CauseCheck{rule}, hosted, {}, {});
  return !subjects || std::ranges::count(*subjects, subject) > 0;
}

std::vector<HealthProblem> tasks_of(const NodeHealth& health, const AccountHealth& account) {
  std::vector<HealthProblem> tasks = account.hosted.tasks;
  for (HealthProblem& task : tasks)
    if (task.is_alert && has_cause_ended(health, account, task.code, task.subject, task.since))
      task.text.insert(0, "The cause has ended. ");
  for (const HealthProblem& task : health.tasks)
    if (task.subject == account.account) tasks.push_back(task);
  return tasks;
}

}  // namespace tally
