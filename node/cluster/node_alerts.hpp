// The alerts NODE_LOST and FAILOVER, which are recorded in the journal of each affected account.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <set>

#include "messages/codes.hpp"
#include "node/config/cluster_settings.hpp"
#include "persistence/replication/replica.hpp"

namespace tally {

class NodeAlerts {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds lost_after{10};  // longer than a restart of tallyd

  struct View {
    consensus::NodeId self = consensus::nobody;
    std::vector<ClusterMember> members{};
    std::set<consensus::NodeId> reachable{};
    std::vector<replication::ReplicaStatus> accounts{};
    std::set<consensus::NodeId> of_other_version{};
  };
  // Records an alert. Returns false if it must be retried.
  using Record = std::function<bool(Symbol account, Code rule, const std::string& node, const std::string& text)>;

  // Thread-safe, and returns at once.
  void leadership_changed(Symbol shard, const replication::Leadership& leadership);
  // Call it periodically, from one thread.
  void watch(Clock::time_point now, const View& view, const Record& record);

 private:
  struct Absence {
    Clock::time_point since{};
    std::set<Symbol> alerted{};
  };

  void watch_absences(Clock::time_point now, const View& view, const Record& record);
  void watch_failovers(const View& view, const Record& record);

  std::map<consensus::NodeId, Absence> absences_;

  std::mutex mutex_;
  std::map<Symbol, consensus::NodeId> last_leaders_;    // other nodes only
  std::map<Symbol, consensus::NodeId> failed_leaders_;  // until the alert is recorded
};

}  // namespace tally
