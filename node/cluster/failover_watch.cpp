// Detects problems that would keep a running cluster from trading or failing over. The check runs once a second, and reports a
// problem only after several consecutive checks have seen it.
#include "node/cluster/failover_watch.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <utility>

#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::int64_t supported_round_trip_ms = 900;

void add_link_problems(const NodeAlerts::View& view, const FailoverWatch::Links& links, std::vector<HealthProblem>& problems) {
  for (const ClusterMember& member : view.members) {
    if (member.gone || member.id == view.self) continue;
    if (!view.reachable.contains(member.id) && links.reached_by_peers.contains(member.id))
      problems.push_back(
          problem_of(Code::LINK_DOWN,
                     fmt::format("It cannot reach node {} at {}, although another node can. A failover may not work.",
                                 member.name, member.address),
                     member.name, "Check the address of node " + member.name + ", and the firewalls in between."));
    if (const auto trip = links.round_trips.find(member.id);
        trip != links.round_trips.end() && trip->second / ns_per_ms > supported_round_trip_ms)
      problems.push_back(problem_of(Code::LINK_SLOW,
                                    fmt::format("The round trip to node {} exceeds {} ms, so orders may not be sent.",
                                                member.name, supported_round_trip_ms),
                                    member.name, "Use a faster network."));
  }
}

std::optional<HealthProblem> failover_problem(const NodeAlerts::View& view, const replication::ReplicaStatus& replica,
                                              Offset expected) {
  std::size_t voters = 0, caught_up_voters = 0;
  bool has_successor = false;
  std::string behind;
  for (const replication::MemberStatus& member : replica.members) {
    const bool is_learner = member.duty == consensus::Duty::learner;
    if (!is_learner) ++voters;
    if (member.id == view.self) continue;
    if (is_learner || (view.reachable.contains(member.id) && (member.suspect || member.match < expected))) {
      const auto listed = std::ranges::find(view.members, member.id, &ClusterMember::id);
      behind.append(behind.empty() ? "" : ", ").append(listed == view.members.end() ? id_text(member.id) : listed->name);
      continue;
    }
    ++caught_up_voters;
    has_successor = has_successor || member.duty == consensus::Duty::voter;
  }
  if (replica.members.size() == 1 || (has_successor && caught_up_voters > voters / 2)) return std::nullopt;
  // Info only: two nodes are the operator's choice, and a permanent warning would hide real problems.
  if (replica.members.size() == 2)
    return problem_of(Code::NO_FAILOVER, Severity::info, "The cluster has two nodes, so trading stops if either one is down.",
                      std::string(replica.shard.text()), "Add a node with `tally cluster invite`.");
  return problem_of(Code::NO_FAILOVER,
                    fmt::format("If it fails, no node can take over {}. {}", replica.shard.text(),
                                behind.empty() ? "The others are witnesses." : "Not caught up: " + behind + '.'),
                    std::string(replica.shard.text()),
                    behind.empty() ? "Add a node with `tally cluster invite`."
                                   : "Wait. If the lag does not shrink, check that node's log, disk and network.");
}

}  // namespace

std::vector<HealthProblem> FailoverWatch::look(Clock::time_point now, const NodeAlerts::View& view, const Links& links) {
  std::vector<HealthProblem> problems;
  add_link_problems(view, links, problems);
  for (const replication::ReplicaStatus& replica : view.accounts) {
    const std::string account(replica.shard.text());
    CommitHistory& history = commit_histories_[replica.shard];
    if (now >= history.next_at) history = {history.next, replica.committed, now + lag_max};
    if (replica.role == consensus::Role::stopped)
      problems.push_back(problem_of(Code::NO_FAILOVER, "It has stopped replicating " + account + ", so it cannot take over.",
                                    account, "Read the cause in that node's log, and replace the node."));
    if (replica.role != consensus::Role::leader) continue;
    if (!replica.lease)
      problems.push_back(problem_of(
          Code::NO_LEASE, "It leads " + account + " but sends no order, because the others respond too late.", account));
    if (auto problem = failover_problem(view, replica, history.expected)) problems.push_back(*std::move(problem));
  }
  auto before = std::exchange(consecutive_counts_, {});
  std::erase_if(problems, [&](const HealthProblem& problem) {
    const std::string key = problem.code + ' ' + problem.subject;
    return (consecutive_counts_[key] = std::min(before[key] + 1, settling_looks)) < settling_looks;
  });
  return problems;
}

}  // namespace tally
