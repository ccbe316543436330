// Two decisions that the alert notifier derives from the node's health report:
// - exit_blocking_problem() returns the code of a problem that could block exit orders. The dead man's switch is pinged only if
// there is
//   none.
// - must_take_over_delivery() decides whether this standby node must deliver alerts because the leader cannot.
#include "app/notify/duties.hpp"

#include <algorithm>

#include "messages/codes.hpp"

namespace tally {
namespace {

// Whether the problem is a broker disconnect while all markets are closed. That is normal, because some brokers end their session
// each night.
bool is_off_hours_disconnect(std::string_view code, const AccountHealth* status) {
  if (code != Code::BROKER_DISCONNECTED || !status || !status->current() || status->hosted.prices.empty()) return false;
  return std::ranges::all_of(status->hosted.prices, [](const PriceHealth& price) { return price.state == "closed"; });
}

}  // namespace

std::string exit_blocking_problem(const NodeHealth& health, const std::string& account) {
  if (std::string why = why_not_ready(health, account); !why.empty() && !is_off_hours_disconnect(why, health.find(account)))
    return why;
  const AccountHealth& status = *health.find(account);
  if (status.leader != health.node) return std::string(text_of(Code::NOT_LEADER));
  if (status.hosted.checked_at == 0) return std::string(text_of(Code::STATUS_UNKNOWN));
  for (const HealthProblem& problem : problems_of(status))
    if (problem.blocks_exits() && !is_off_hours_disconnect(problem.code, &status)) return problem.code;
  for (const HealthProblem& task : status.hosted.tasks)
    if (!task.is_alert && task.blocks_exits()) return task.code;
  for (const HealthProblem& problem : health.problems)
    if ((health.cluster.empty() || problem.subject == health.node) && problem.blocks_exits()) return problem.code;
  return "";
}

bool must_take_over_delivery(const NodeHealth& health, const std::string& account, const std::string& destination) {
  const AccountHealth* status = health.find(account);
  if (!status || status->leader.empty()) return false;
  bool leader_fails = false;
  for (const DeliveryHealth& row : health.deliveries) {
    if (row.account != account || (row.destination != destination && !row.destination.empty())) continue;
    if (row.node == status->leader)
      leader_fails |= !row.failure.empty();
    else if (row.node < health.node && row.failure.empty())
      return false;
  }
  return leader_fails;
}

}  // namespace tally
