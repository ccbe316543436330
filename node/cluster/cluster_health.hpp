// The health of a cluster as one node sees it: its own replicas, merged with the reports of the nodes that it can reach. It never
// waits for a leader.
//
// A journal without a leader accepts no entry, so such an outage is recorded as the alert NO_LEADER after it has ended.
#pragma once

#include <chrono>
#include <map>
#include <mutex>

#include "messages/symbol.hpp"
#include "node/config/data_directory.hpp"
#include "node/core/health.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

class AddressBook;
class ClusterAccounts;
class LeaderCalls;
class NodeCalls;
class RocksDbJournal;
class ServiceHooks;
namespace cluster {
class CafTransport;
}

class ClusterHealth {
 public:
  // The arguments outlive this object.
  ClusterHealth(const AddressBook& book, const cluster::CafTransport& transport, const RocksDbJournal& journal,
                const ClusterAccounts& accounts, NodeCalls& calls, const LeaderCalls& leaders, const ServiceHooks& service)
      : book_(book),
        transport_(transport),
        journal_(journal),
        accounts_(accounts),
        calls_(calls),
        leaders_(leaders),
        service_(service) {}

  // These four are thread-safe.
  void announce_console(std::string url);
  void set_tasks(std::vector<HealthProblem> tasks);
  NodeHealth own_report() const;  // for other nodes: this node's replicas, and the accounts that it runs
  NodeHealth report();

  // Tracks outages and records those that have ended. Call it periodically, from one thread.
  void watch();
  // Keeps this node's served times (node/storage/served_time.hpp) while other nodes run the accounts. Call it likewise.
  void note_served_accounts(const DataDirectory& data);

 private:
  using Clock = std::chrono::steady_clock;
  struct PeerReport {
    NodeHealth health;
    Clock::time_point received{};
  };
  struct LeaderOutage {
    bool had_leader = false;
    std::int64_t began_at = 0;  // on the wall clock; 0: there is a leader
    std::string unrecorded{};   // the last outage's alert text, until it is recorded
  };

  std::map<std::string, PeerReport> peer_reports();
  void find_leader(AccountHealth& account, const NodeHealth& cluster, const std::map<std::string, PeerReport>& peers) const;

  const AddressBook& book_;
  const cluster::CafTransport& transport_;
  const RocksDbJournal& journal_;
  const ClusterAccounts& accounts_;
  NodeCalls& calls_;
  const LeaderCalls& leaders_;
  const ServiceHooks& service_;

  std::mutex peers_mutex_;  // held while the other nodes are queried
  std::map<std::string, PeerReport> peers_;
  Clock::time_point queried_{};

  std::map<Symbol, Time> served_at_;

  mutable std::mutex mutex_;
  std::string console_;
  std::vector<HealthProblem> tasks_;
  std::map<Symbol, LeaderOutage> outages_;
};

}  // namespace tally
