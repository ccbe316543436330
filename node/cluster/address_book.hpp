// The cluster's nodes and their addresses, stored in cluster.json and sent to every reachable peer. The newest row of each
// node wins. The voters of a log are recorded in that log instead (membership.hpp).
//
// Thread-safe. It holds its mutex while it writes the file and calls the transport or `change`, so those must not call back.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "actors/host/cluster/cluster_transport.hpp"
#include "node/config/cluster_settings.hpp"

namespace tally {

class NodeCalls;

class AddressBook {
 public:
  // `transport` must outlive this object, and is notified when nodes join or leave. The constructor writes no file.
  AddressBook(ClusterSettings settings, DataDirectory data, consensus::NodeId self, cluster::CafTransport& transport);

  const std::string& cluster() const { return settings_.cluster; }
  const std::string& name() const { return settings_.name; }             // this node's name
  const std::vector<std::string>& via() const { return settings_.via; }  // the seed addresses through which it joins
  consensus::NodeId self() const { return self_; }
  bool certified() const { return !settings_.certificates.empty(); }  // if false, the node is limited to loopback
  // Whether this node creates the missing logs, and for which accounts. Without a list, it uses all local profiles.
  bool founds() const { return settings_.founder; }
  const std::optional<std::vector<std::string>>& given() const { return settings_.given; }

  // Publishes this node's row. Lock the journal first, or another process in this directory could also write the file.
  void register_self();
  // Whether this node announces whichever address its machine has.
  bool follows_machine() const { return follows_machine_; }
  void announce(const std::string& address);

  std::vector<ClusterMember> members() const;  // including those that have left
  ClusterMember own() const;
  ClusterMember named(const std::string& name_or_id) const;  // throws Failure if there is no such node
  std::string name_of(consensus::NodeId node) const;         // the id, if the node is unknown
  bool has_left(consensus::NodeId node) const;
  void dial(consensus::NodeId node, const std::optional<cluster::Address>& address);  // nullopt: use its known address
  void disconnect(consensus::NodeId node) { transport_.remove_peer(node); }

  // Changes one node's row, or every row. If `change` throws, nothing changes.
  void change(const std::string& name_or_id, const std::function<void(ClusterMember&)>& change);
  void change_all(const std::function<void(ClusterMember&)>& change);
  // Only for other nodes, because a node must be stopped to change its own address. Throws Failure.
  void set_address(const std::string& name_or_id, const std::string& address);
  void merge_from_peer(const std::string& text);  // merges a peer's address book; throws Failure

  // broadcast() sends the book to all reachable peers if it has changed, or if schedule_broadcast() was called because a peer has
  // connected. Call broadcast() from one thread.
  void broadcast(NodeCalls& calls);
  void schedule_broadcast();

 private:
  // With mutex_ held.
  const ClusterMember& find(const std::string& name_or_id) const;
  void change(std::vector<ClusterMember> rows, const std::function<void(ClusterMember&)>& change);
  void publish_own(ClusterMember own);
  bool correct_own_address(const std::vector<ClusterMember>& rows);

  const DataDirectory data_;
  const consensus::NodeId self_;
  cluster::CafTransport& transport_;
  mutable std::mutex mutex_;
  ClusterSettings settings_;  // only the book and the addresses change
  const bool follows_machine_;
  std::string announced_;
  bool changed_ = true;
};

}  // namespace tally
