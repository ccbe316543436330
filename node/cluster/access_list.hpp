// This node's copy of the newest committed member list, which the transport enforces. It is stored in <data>/members.json,
// because a node needs it before it can receive any log. Thread-safe.
#pragma once

#include <functional>
#include <mutex>
#include <set>
#include <shared_mutex>

#include "node/cluster/member_list.hpp"
#include "node/config/cluster_settings.hpp"

namespace tally {

std::filesystem::path members_file(const DataDirectory& data);
// The directory of the node's certificate, or an empty path if it has none.
std::filesystem::path node_certificates(const DataDirectory& data, const ClusterSettings& settings);

class AccessList final : public cluster::Admission {
 public:
  using JoinHandler = std::function<std::string(const cluster::PeerIdentity& peer, const std::string& request)>;

  AccessList(const DataDirectory& data, const ClusterSettings& settings);  // throws Failure

  const std::filesystem::path& certificates() const { return certificates_; }
  MemberList list() const;
  void adopt(MemberList committed);  // ignores a list that is not newer

  // Ends the node's connections and refuses new ones.
  void revoke(replication::NodeId node);
  bool revoked(replication::NodeId node) const;
  // Whether a peer that is still a member has refused this node as removed.
  bool revoked_by_peer() const;

  // Sets the handler, after waiting for running calls of the previous one.
  void on_join(JoinHandler handler);

  cluster::PeerAccess check(const cluster::PeerIdentity& peer, bool connected) const override;
  void revoked_by(const cluster::PeerIdentity& peer) override;
  std::string join(const cluster::PeerIdentity& peer, const std::string& request) override;

 private:
  const std::filesystem::path file_;
  const std::filesystem::path certificates_;
  std::string authority_;

  std::mutex adopting_;       // held while the file is written
  mutable std::mutex mutex_;  // never held for long, because the transport takes it for each read
  MemberList list_;
  std::set<replication::NodeId> revoked_;
  std::optional<cluster::PeerIdentity> revoker_;

  std::shared_mutex join_mutex_;
  JoinHandler join_;
};

}  // namespace tally
