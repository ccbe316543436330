// A node of a cluster: it replicates the shards of its accounts with the other nodes, and hosts those that it leads.
//
//                     control socket                       other nodes
//                           |                                   |
//   ClusterNode ── runs here, or asks the leader ── NodeCalls ──┤
//        |── HostedAccount, one an account: hosts while it leads|
//        |── AccountDirectory: which accounts there are         |
//        └── RocksDbJournal (one replica a shard) ── CafTransport
//
// It wires its parts, each of which has one thing to do and its own state. One thread goes round and has them do what is due; each
// account has its own.
#pragma once

#include <memory>
#include <mutex>

#include "actors/host/cluster/cluster_transport.hpp"
#include "actors/host/live/time_authority.hpp"
#include "node/account/service_hooks.hpp"
#include "node/cluster/account_directory.hpp"
#include "node/cluster/account_founding.hpp"
#include "node/cluster/address_book.hpp"
#include "node/cluster/address_watch.hpp"
#include "node/cluster/certificate_watch.hpp"
#include "node/cluster/cluster_accounts.hpp"
#include "node/cluster/cluster_health.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/cluster/cluster_view.hpp"
#include "node/cluster/failover_watch.hpp"
#include "node/cluster/fitness.hpp"
#include "node/cluster/hand_overs.hpp"
#include "node/cluster/leader_calls.hpp"
#include "node/cluster/leaderships.hpp"
#include "node/cluster/member_registry.hpp"
#include "node/cluster/node_alerts.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/cluster/peer_clocks.hpp"
#include "node/cluster/peer_links.hpp"
#include "node/cluster/system_log.hpp"
#include "node/cluster/pending_reports.hpp"
#include "node/cluster/user_replication.hpp"
#include "node/core/control/control_server.hpp"
#include "node/core/metric_family.hpp"
#include "node/core/worker.hpp"
#include "node/views/topics/cursor_keeper.hpp"
#include "node/views/topics/topic_server.hpp"

namespace tally {

// What time it is, and how long things take; a test has its own.
struct NodeHabits {
  std::function<Time()> clock = wall_clock;
  SpreadPace spread;
  std::shared_ptr<ServiceHooks> service = std::make_shared<ServiceHooks>();
};

class ClusterNode {
 public:
  // `stop` must only ask for the end. Throws Failure, TransportError, JournalError, ProfileError.
  ClusterNode(ClusterSettings settings, DataDirectory data, std::function<void()> stop, NodeHabits habits = {});
  ~ClusterNode();
  ClusterNode(const ClusterNode&) = delete;
  ClusterNode& operator=(const ClusterNode&) = delete;

  // What the node's control socket answers: like an AccountNode's, from whichever node leads the account.
  ControlServer::Operations operations();

  // For /metrics, from any thread: its links and shards; and of which accounts it has more to say.
  std::vector<MetricFamilyOf> metrics() const { return view_.metrics(); }
  std::vector<Symbol> hosted_accounts() const { return accounts_.hosted(); }
  std::vector<MarkCaptured> prices(Symbol account) const;   // as this node sees them; none where it does not host the account
  std::shared_ptr<const Journal> shared_journal() const { return journal_; }

  std::vector<HealthProblem> problems() const;    // of this machine and its links; never waits
  std::vector<Symbol> accounts() const { return accounts_.names(); }
  std::vector<Symbol> eligible_accounts() const;  // that this node may lead: all, or none on a witness
  bool leads(Symbol account) const { return leaderships_.term(account) != 0; }

  // Hands leadership on, if somebody can take it, before this node goes to sleep or stops. Bounded in time.
  void step_aside();
  // Hosts again what it is elected for: after a sleep.
  void step_back() {
    if (!excluded_) accounts_.step_back();
  }

 private:
  using Answers = std::map<std::string, NodeCalls::Answer, std::less<>>;

  RocksDbOptions journal_options();
  std::shared_ptr<HostedAccount> host(Symbol account);
  void connect();
  void end();
  void keep();
  void watch();
  void watch_certificates();
  void watch_members();
  void watch_failover(const NodeAlerts::View& view);
  void follow_own_removal();

  Answers answers();                                   // to other nodes
  boost::json::object lead(Symbol shard, const std::string& name, const boost::json::object& request, consensus::NodeId from);
  boost::json::object lead_for_node(consensus::NodeId from, const boost::json::object& request);
  boost::json::object current(const boost::json::object& request);
  boost::json::object transfer(const boost::json::object& request);
  boost::json::object ping(const boost::json::object& request) const;

  // Up to the journal: what the transport's threads look at. The journal's end stops them.
  const DataDirectory data_;
  const std::function<void()> stop_;
  const std::shared_ptr<ServiceHooks> service_;
  Leaderships leaderships_;
  NodeAlerts alerts_;
  AccessList access_;
  cluster::CafTransport transport_;
  AddressBook book_;
  const Answers answers_;
  NodeCalls calls_;
  CursorKeeper cursors_;
  UserReplication users_;
  ClusterAccounts accounts_;
  const std::shared_ptr<RocksDbJournal> journal_;

  AccountDirectory directory_;
  SystemLog system_log_;
  PeerClocks clocks_;
  PeerLinks links_;
  Fitness fitness_;
  LeaderCalls leaders_;
  ClusterHealth health_;
  HandOvers hand_overs_;
  PendingReports reports_;
  AccountFounding founding_;
  MemberRegistry members_;
  std::atomic<bool> excluded_{false};   // removed from the cluster, so it hosts nothing
  CertificateWatch certificates_;
  AddressWatch addresses_;
  FailoverWatch failover_;
  FailoverWatch::Clock::time_point next_failover_look_{};
  Published<std::vector<HealthProblem>> failover_problems_;
  const ClusterView view_;
  std::unique_ptr<TopicServer> topics_;

  Worker keeper_;
};

}  // namespace tally
