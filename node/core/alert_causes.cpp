// Determines whether the cause of a recorded alert is still present, by looking for it in the latest health report. An alert's
// subject is the thing it concerns, such as a product or an order.
#include "node/core/alert_causes.hpp"

#include <algorithm>
#include <optional>

#include "messages/codes.hpp"

namespace tally {
namespace {

using CauseMatch = CauseCheck::Match;

// Returns the subjects for which the alert's cause is still present, or nullopt if any subject may be affected.
std::optional<std::vector<std::string>> affected_subjects(std::string_view rule, const HostedHealth& hosted,
                                                          const std::vector<HealthProblem>& node_problems,
                                                          const std::vector<AlertCause>& causes) {
  const CauseCheck& check = row_of_code(rule).cause;
  std::vector<std::string> subjects;
  for (const AlertCause& cause : causes)
    if (cause.rule == rule) subjects.push_back(cause.subject);
  for (const auto* rows : {&hosted.problems, &hosted.tasks, &node_problems})
    for (const HealthProblem& row : *rows)
      if (!row.is_alert && shows_cause(row.code, rule)) subjects.push_back(row.subject);
  const bool complete = check.match == CauseMatch::same && subjects.size() < rows_per_code_max;
  if (!subjects.empty() && !complete) return std::nullopt;
  return subjects;
}

}  // namespace

bool shows_cause(std::string_view code, std::string_view rule) {
  return code == rule || std::ranges::any_of(row_of_code(rule).cause.shown_by,
                                             [&](std::optional<Code> other) { return other && code == *other; });
}

bool is_check_complete(const HostedHealth& hosted) { return hosted.catch_up.step.empty() && !is_status_unknown(hosted); }

std::vector<EndedCause> ended_causes(const NodeHealth& health, const AccountHealth& account) {
  const HostedHealth& hosted = account.hosted;
  if (account.leader.empty() || hosted.alerts_checked_through == 0 || is_status_unknown(hosted)) return {};
  const std::vector<HealthProblem> node_problems = problems_of(health);
  std::vector<EndedCause> ended;
  for (const CodeRow& row : code_rows()) {
    if (row.cause.match == CauseMatch::unchecked) continue;
    if (row.cause.match == CauseMatch::any_on_live_clock && hosted.clock != "live") continue;
    if (auto subjects = affected_subjects(row.text, hosted, node_problems, hosted.alert_causes))
      ended.push_back({std::string(row.text), *std::move(subjects)});
  }
  std::ranges::sort(ended, {}, &EndedCause::rule);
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
  if (row_of_code(rule).cause.match == CauseMatch::unchecked) return false;
  std::vector<AlertCause> causes = hosted.alert_causes;
  std::erase_if(causes, [&](const AlertCause& cause) { return cause.since > at_ns; });
  const auto subjects = affected_subjects(rule, hosted, {}, causes);
  return subjects && std::ranges::count(*subjects, subject) == 0;
}

bool is_cause_listed(const HostedHealth& hosted, std::string_view rule, std::string_view subject) {
  const auto subjects = affected_subjects(rule, hosted, {}, {});
  return !subjects || std::ranges::count(*subjects, subject) > 0;
}

std::vector<HealthProblem> tasks_of(const NodeHealth& health, const AccountHealth& account) {
  std::vector<HealthProblem> tasks = account.hosted.tasks;
  for (const HealthProblem& task : health.tasks)
    if (task.subject == account.account) tasks.push_back(task);
  return tasks;
}

}  // namespace tally
