#include "node/cluster/node_alerts.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "messages/codes.hpp"

namespace tally {
namespace {

bool has_duty_in(const replication::ReplicaStatus& replica, consensus::NodeId node, consensus::Duty duty) {
  return std::ranges::any_of(replica.members, [&](const auto& member) { return member.id == node && member.duty == duty; });
}

std::string lost_node_text(const ClusterMember& lost, const replication::ReplicaStatus& replica, const NodeAlerts::View& view) {
  std::size_t voters = 0, available = 0;
  for (const replication::MemberStatus& member : replica.members) {
    if (member.duty == consensus::Duty::learner) continue;
    ++voters;
    if (member.id == view.self || view.reachable.contains(member.id)) ++available;
  }
  const std::string remaining = fmt::format("{} of {} voters remain.{}", available, voters,
                                            available <= voters / 2 + 1 ? " Trading stops if one more fails." : "");
  if (view.of_other_version.contains(lost.id))
    return fmt::format("Node {} runs another version of Tallystick, and {} Upgrade the remaining nodes.", lost.name, remaining);
  return fmt::format(
      "Node {0} is unreachable, and {1} Start it, or replace it with `tally cluster remove {0}` and `tally cluster invite`.",
      lost.name, remaining);
}

}  // namespace

void NodeAlerts::leadership_changed(Symbol shard, const replication::Leadership& leadership) {
  const std::lock_guard lock(mutex_);
  const auto previous = last_leaders_.find(shard);
  if (!leadership.leads || previous == last_leaders_.end()) return;
  if (!leadership.handed_over) failed_leaders_[shard] = previous->second;
  last_leaders_.erase(previous);
}

void NodeAlerts::watch(Clock::time_point now, const View& view, const Record& record) {
  watch_failovers(view, record);
  watch_absences(now, view, record);
}

void NodeAlerts::watch_failovers(const View& view, const Record& record) {
  std::unique_lock lock(mutex_);
  for (const replication::ReplicaStatus& replica : view.accounts)
    if (replica.leader != view.self && has_duty_in(replica, replica.leader, consensus::Duty::voter))
      last_leaders_[replica.shard] = replica.leader;
  auto failed = std::exchange(failed_leaders_, {});
  lock.unlock();
  const auto self = std::ranges::find(view.members, view.self, &ClusterMember::id);
  std::erase_if(failed, [&](const auto& entry) {
    const auto leader = std::ranges::find(view.members, entry.second, &ClusterMember::id);
    if (leader == view.members.end() || self == view.members.end()) return true;
    return record(entry.first, Code::FAILOVER, leader->name,
                  fmt::format("Node {} stopped leading the account without a handover, and node {} took over. Check "
                              "`tally status`.",
                              leader->name, self->name));
  });
  lock.lock();
  failed_leaders_.merge(failed);
}

void NodeAlerts::watch_absences(Clock::time_point now, const View& view, const Record& record) {
  for (const ClusterMember& member : view.members) {
    if (member.gone || member.id == view.self || view.reachable.contains(member.id)) {
      absences_.erase(member.id);
      continue;
    }
    Absence& absence = absences_.try_emplace(member.id, Absence{now}).first->second;
    if (now - absence.since < lost_after) continue;
    for (const replication::ReplicaStatus& replica : view.accounts) {
      const bool votes =
          has_duty_in(replica, member.id, consensus::Duty::voter) || has_duty_in(replica, member.id, consensus::Duty::witness);
      if (replica.leader != view.self || !votes || absence.alerted.contains(replica.shard)) continue;
      if (record(replica.shard, Code::NODE_LOST, member.name, lost_node_text(member, replica, view)))
        absence.alerted.insert(replica.shard);
    }
  }
}

}  // namespace tally
