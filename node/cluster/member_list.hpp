// The cluster's member list, which is also its access list, and the rules for changing it. Pure: time and secrets are inputs.
//
// A member is bound to one key. A removed id never returns. An invitation admits one node. Once joining with a certificate alone
// has been disabled (`authority_joins`), only a new certificate authority enables it again.
//
// A key that was rotated from the listed one is admitted, but a newly issued key counts as a new peer's. A removed node's
// connections end within about four seconds. `join --via` beside a running member's directory asks that member for admission. A
// cluster from before the list creates it at its upgrade.
#pragma once

#include <boost/describe/class.hpp>

#include "actors/host/cluster/admission.hpp"
#include "messages/ids.hpp"

namespace tally {

struct ListedMember {
  replication::NodeId id = 0;
  std::string name{};
  std::string address{};  // its first address; the address book has the current one
  bool witness = false;
  std::string key{};             // empty if it was removed before it reported one
  bool holds_authority = false;  // the authority's private key has been in its data directory
  bool founder = false;
  std::string previous_key{};  // valid only on connections that were open before the key was replaced
  bool removed = false;

  bool operator==(const ListedMember&) const = default;
};
BOOST_DESCRIBE_STRUCT(ListedMember, (), (id, name, address, witness, key, holds_authority, founder, previous_key, removed))

// The permission to join, either for the holder of a token or for one node with a known key.
struct Invitation {
  Time expires_at{};
  std::vector<replication::NodeId> sponsors{};  // the issuer and the members that the token names; removing one cancels it
  std::string secret_hash{};
  replication::NodeId node = 0;
  std::string key{};

  bool operator==(const Invitation&) const = default;
};
BOOST_DESCRIBE_STRUCT(Invitation, (), (expires_at, sponsors, secret_hash, node, key))

// The mutating functions throw Failure.
struct MemberList {
  static constexpr std::size_t invitations_max = 32;
  static constexpr std::size_t removed_max = 256;  // older ones are remembered only by the address book

  std::uint64_t version = 0;    // of two committed lists, the higher one is in force
  std::uint64_t origin = 0;     // identifies the creation of the directory's log; differs in a restored backup
  std::string authority{};      // the fingerprint of the authority's key
  bool authority_joins = true;  // the authority's signature admits a node that is not listed
  std::vector<ListedMember> members{};
  std::vector<Invitation> invitations{};

  const ListedMember* find(replication::NodeId id) const;
  // Ignores removal, because a member that is leaving needs its connections for a moment (AccessList::revoke).
  cluster::PeerAccess access(const cluster::PeerIdentity& peer, bool connected, Time now) const;

  void invite(Invitation invitation, Time now);
  // Uses up an invitation. A retry by the same node and key changes nothing, and needs no secret.
  void redeem(const std::string& secret_hash, ListedMember joiner, Time now);
  // Records what a connected node reports about itself.
  void bind(const ListedMember& report);
  void remove(const ListedMember& member);
  // Sets the certificate authority. If it has changed, every node has a new key, so only the removals are kept.
  void use_authority(const std::string& fingerprint);

  bool operator==(const MemberList&) const = default;
};
BOOST_DESCRIBE_STRUCT(MemberList, (), (version, origin, authority, authority_joins, members, invitations))

std::string member_list_text(const MemberList& list);
MemberList parse_member_list(const std::string& text);  // throws Failure

// Throws BadRequest unless other nodes can show this name and connect to this address.
void validate_node(const std::string& name, const std::string& address);

}  // namespace tally
