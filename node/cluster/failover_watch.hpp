// Detection of problems that keep a cluster from trading or failing over although its nodes are running. It does no I/O.
// Unreachable nodes are reported elsewhere, as NODE_LOST.
#pragma once

#include "node/cluster/node_alerts.hpp"
#include "node/core/health.hpp"

namespace tally {

class FailoverWatch {
 public:
  using Clock = std::chrono::steady_clock;
  // A problem must be seen in this many consecutive calls of look(), which outlasts a reconnect.
  static constexpr int settling_looks = 4;
  static constexpr std::chrono::seconds lag_max{10};

  struct Links {
    std::map<consensus::NodeId, std::int64_t> round_trips{};
    std::set<consensus::NodeId> reached_by_peers{};
  };

  // Call it once a second. Returns the persistent problems. Those of severity info are suggestions for the operator. Persistence
  // is counted in calls, so time during which the process was stalled does not count.
  std::vector<HealthProblem> look(Clock::time_point now, const NodeAlerts::View& view, const Links& links);

 private:
  struct CommitHistory {
    Offset expected = 0;  // an offset that was committed at least lag_max ago
    Offset next = 0;
    Clock::time_point next_at{};
  };

  std::map<Symbol, CommitHistory> commit_histories_;
  std::map<std::string, int> consecutive_counts_;  // by code and subject
};

}  // namespace tally
