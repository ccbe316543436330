// Who belongs to the cluster and how they are reached: kept in cluster.json, and passed on to whoever can be reached. The newest
// row of a node is believed. Who votes on a log stands in the log (membership.hpp).
//
// Safe from any thread. Its mutex is held around the file, the transport and what `change` is given, so these must not ask it.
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
  // `transport` outlives it, and learns of whoever comes and leaves. Writes nothing so far.
  AddressBook(ClusterSettings settings, DataDirectory data, consensus::NodeId self, cluster::CafTransport& transport);

  const std::string& cluster() const { return settings_.cluster; }
  const std::string& name() const { return settings_.name; }  // this node's
  const std::vector<std::string>& via() const { return settings_.via; }
  consensus::NodeId self() const { return self_; }
  bool certified() const { return !settings_.certificates.empty(); }  // else it takes part on loopback only
  // Whether this node founds logs that are nowhere yet, and with which accounts; none: all that it keeps a profile of.
  bool founds() const { return settings_.founder; }
  const std::optional<std::vector<std::string>>& given() const { return settings_.given; }

  // Enters this node as it is now. Once nobody else can have its journal: another process that runs here has the file, too.
  void enter();
  // Whether this node announces whichever address its machine has.
  bool follows_machine() const { return follows_machine_; }
  void announce(const std::string& address);

  std::vector<ClusterMember> members() const;  // also of who has left
  ClusterMember own() const;
  ClusterMember named(const std::string& name_or_id) const;  // throws Failure where there is none
  std::string name_of(consensus::NodeId node) const;         // its id where it is unknown
  bool has_left(consensus::NodeId node) const;
  void dial(consensus::NodeId node, const std::optional<cluster::Address>& address);  // none: at its known address again
  void disconnect(consensus::NodeId node) { transport_.remove_peer(node); }

  // Changes the row of one node, or of all. What `change` throws leaves all as it was.
  void change(const std::string& name_or_id, const std::function<void(ClusterMember&)>& change);
  void change_all(const std::function<void(ClusterMember&)>& change);
  // Of another node; this node's own address changes only while it is stopped. Throws Failure.
  void set_address(const std::string& name_or_id, const std::string& address);
  void take(const std::string& text);  // what another node passed on; throws Failure

  // One thread's: to everybody who can be reached, where anything changed since, or somebody came.
  void pass_on(NodeCalls& calls);
  void somebody_came();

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
  ClusterSettings settings_;  // of it only the book and the addresses change
  const bool follows_machine_;
  std::string announced_;
  bool changed_ = true;
};

}  // namespace tally
