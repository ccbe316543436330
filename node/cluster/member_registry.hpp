// Inviting, admitting and removing nodes. The leader of the account directory commits each change of the member list. Nodes also
// pass the committed list to each other, because a node that was offline may not know the key of the current leader.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <map>

#include "node/cluster/access_list.hpp"

namespace tally {

class AccountDirectory;
class AddressBook;
class LeaderCalls;
class NodeCalls;
class RocksDbJournal;

// Thread-safe, except for maintain(). The functions throw Failure.
class MemberRegistry {
 public:
  // A removed node stays connected until the logs have dropped it, so that it can give up its leaderships, but no longer than
  // this.
  static constexpr std::chrono::seconds leaving_time_max{4};
  static constexpr std::chrono::seconds invitation_lifetime_max{86'400};

  // The references outlive this object.
  MemberRegistry(DataDirectory data, AccessList& access, AddressBook& book, AccountDirectory& directory,
                 const RocksDbJournal& journal, NodeCalls& calls, const LeaderCalls& leaders)
      : data_(std::move(data)),
        access_(access),
        book_(book),
        directory_(directory),
        journal_(journal),
        calls_(calls),
        leaders_(leaders) {}

  boost::json::object invite(std::uint64_t seconds);
  // Returns all that the new node needs to start.
  boost::json::object join(const cluster::PeerIdentity& peer, const boost::json::object& request);
  boost::json::object admit(const std::string& certificate);
  void require_invitations();
  void remove(const std::string& node);

  // Runs on the directory's leader, for a request of node `from`.
  boost::json::object commit(replication::NodeId from, const boost::json::object& request);
  void receive(const std::string& committed_list);

  void follow_directory();
  // Call these periodically, from one thread.
  void revoke_removed();
  void maintain();

  bool is_removed(replication::NodeId node) const;
  void refuse_if_removed(replication::NodeId node) const;
  void describe(boost::json::object& status) const;

 private:
  using Clock = std::chrono::steady_clock;

  bool uses_member_list() const;
  void require_member_list() const;
  void require_all_bound(const MemberList& list) const;
  void propose(boost::json::object change);
  void apply(MemberList& list, replication::NodeId from, const boost::json::object& change) const;
  void adopt_from_log(const std::string& text);
  void update_address_book();
  ListedMember own_report() const;

  const DataDirectory data_;
  AccessList& access_;
  AddressBook& book_;
  AccountDirectory& directory_;
  const RocksDbJournal& journal_;
  NodeCalls& calls_;
  const LeaderCalls& leaders_;

  std::map<replication::NodeId, Clock::time_point> leaving_since_;
  std::map<replication::NodeId, std::uint64_t> version_sent_;
  Clock::time_point report_due_{};
};

}  // namespace tally
