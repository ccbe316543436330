// The link between an alert in the journal and the check that shows whether its cause is still present.
#pragma once

#include "node/core/health.hpp"

namespace tally {

inline constexpr std::size_t rows_per_code_max = 20;  // applies separately to problems and to tasks

// The cause of this rule's alerts has ended, except for the listed subjects.
struct EndedCause {
  std::string rule{};
  std::vector<std::string> except{};
};
BOOST_DESCRIBE_STRUCT(EndedCause, (), (rule, except))

// Whether a problem or task with this code can be the cause of the rule's alerts.
bool shows_cause(std::string_view code, std::string_view rule);
// Several checks pause during a catch-up, so a missing problem then proves nothing.
bool is_check_complete(const HostedHealth& hosted);

// Applies to the alerts up to `alerts_checked_through`. A rule is left out if its cause cannot be checked now.
std::vector<EndedCause> ended_causes(const NodeHealth& health, const AccountHealth& account);

// The same for one alert, which was raised at `at_ns`.
bool has_cause_ended(const NodeHealth& health, const AccountHealth& account, std::string_view rule, std::string_view subject,
                     std::int64_t at_ns);

// Whether a check exists for the rule, and does not find the cause of this alert, which was raised at `at_ns`.
bool is_cause_absent(const HostedHealth& hosted, std::string_view rule, std::string_view subject, std::int64_t at_ns = INT64_MAX);
// Whether the cause of this alert is listed as a problem or a task.
bool is_cause_listed(const HostedHealth& hosted, std::string_view rule, std::string_view subject);

// Returns the account's operator tasks, including those that the nodes report.
std::vector<HealthProblem> tasks_of(const NodeHealth& health, const AccountHealth& account);

}  // namespace tally
