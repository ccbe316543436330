// The problems that keep a cluster from trading or failing over although its nodes are running. Pure. An unreachable node is not
// among them, because NODE_LOST reports it.
#pragma once

#include "node/cluster/node_alerts.hpp"
#include "node/core/health.hpp"

namespace tally {

class FailoverWatch {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr int settling_looks = 4;  // longer than a reconnect. A stalled process takes no looks
  static constexpr std::chrono::seconds lag_max{10};

  struct Links {
    std::map<consensus::NodeId, std::int64_t> round_trips{};
    std::set<consensus::NodeId> reached_by_peers{};
    bool holds_understood = true;  // see consensus::Links
  };

  // Call it once a second. Returns the problems that have settled, and the tasks, which have the severity info.
  std::vector<HealthProblem> look(Clock::time_point now, const NodeAlerts::View& view, const Links& links);

 private:
  struct CommitMarks {
    Offset expected = 0;  // was committed at least lag_max ago
    Offset next = 0;
    Clock::time_point next_at{};
  };

  std::map<Symbol, CommitMarks> marks_;
  std::map<std::string, int> sightings_;  // by code and subject
};

}  // namespace tally
