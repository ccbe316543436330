// The rules for changing the cluster's member list, which is also its access list. To bind a member is to record its key.
// `authority_joins` means that the certificate authority's signature alone admits a new node.
#include "node/cluster/member_list.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "messages/json_codec.hpp"
#include "node/cluster/cluster_address.hpp"
#include "node/core/failure.hpp"
#include "persistence/consensus/membership.hpp"

namespace tally {
namespace {

constexpr std::size_t node_name_bytes_max = 64;

void refuse_removed_id(const ListedMember* member) {
  if (member && member->removed)
    throw Refused("node '" + member->name + "' was removed from the cluster. Join again with an empty data directory");
}

void add_listed_member(std::vector<ListedMember>& members, ListedMember member) {
  if (static_cast<std::size_t>(std::ranges::count(members, false, &ListedMember::removed)) >= consensus::members_max)
    throw Refused("a cluster can have at most " + std::to_string(consensus::members_max) + " nodes. Remove one first");
  members.push_back(std::move(member));
}

}  // namespace

const ListedMember* MemberList::find(replication::NodeId id) const {
  const auto found = std::ranges::find(members, id, &ListedMember::id);
  return found == members.end() ? nullptr : &*found;
}

cluster::PeerAccess MemberList::access(const cluster::PeerIdentity& peer, bool connected, Time now) const {
  using cluster::PeerAccess;
  for (const Invitation& invitation : invitations)
    if (invitation.node == peer.id && invitation.key == peer.key && now < invitation.expires_at) return PeerAccess::granted;
  const ListedMember* member = find(peer.id);
  // While the certificate authority may add members, it is also trusted to replace a member's key. That grants it nothing new,
  // because a member that it adds could admit any key.
  const bool certified = peer.from_authority && authority_joins;
  if (!member || member->key.empty()) return certified ? PeerAccess::granted : PeerAccess::not_a_member;
  const bool proven = member->key == peer.key || std::ranges::count(peer.former_keys, member->key) > 0 ||
                      (member->previous_key == peer.key ? connected : certified);
  return proven ? PeerAccess::granted : PeerAccess::wrong_key;
}

void MemberList::invite(Invitation invitation, Time now) {
  refuse_removed_id(find(invitation.node));
  for (const replication::NodeId sponsor : invitation.sponsors) refuse_removed_id(find(sponsor));
  std::erase_if(invitations, [&](const Invitation& open) { return open.expires_at <= now || open == invitation; });
  if (invitations.size() >= invitations_max)
    throw Refused(std::to_string(invitations_max) + " invitations are open. Use one of them, or wait until one expires");
  invitations.push_back(std::move(invitation));
}

void MemberList::redeem(const std::string& secret_hash, ListedMember joiner, Time now) {
  const ListedMember* existing = find(joiner.id);
  refuse_removed_id(existing);
  if (existing && existing->key == joiner.key) return;
  const auto invitation = std::ranges::find(invitations, secret_hash, &Invitation::secret_hash);
  if (secret_hash.empty() || invitation == invitations.end() || invitation->expires_at <= now)
    throw Refused("the invitation was already used, has expired or was cancelled. Create a new one with `tally cluster invite`");
  if (existing) throw Refused("this node's id belongs to member '" + existing->name + "'. Join with an empty data directory");
  validate_node(joiner.name, joiner.address);
  for (const ListedMember& member : members)
    if (!member.removed && member.name == joiner.name)
      throw Refused("the cluster already has a node named '" + member.name +
                    "'. Pass another --name, or first run `tally cluster remove " + member.name + "` on a member");
  add_listed_member(members, std::move(joiner));
  invitations.erase(invitation);
}

void MemberList::bind(const ListedMember& report) {
  refuse_removed_id(find(report.id));
  std::erase_if(invitations, [&](const Invitation& open) { return open.node == report.id && open.key == report.key; });
  const auto member = std::ranges::find(members, report.id, &ListedMember::id);
  if (member == members.end()) return add_listed_member(members, report);
  if (member->key != report.key) member->previous_key = std::exchange(member->key, report.key);
  member->holds_authority |= report.holds_authority;
}

void MemberList::remove(const ListedMember& member) {
  ListedMember removed = member;
  if (const ListedMember* existing = find(member.id))
    removed = *existing;
  else
    removed.holds_authority = std::ranges::none_of(members, &ListedMember::founder);  // it may have been the founder
  if (std::exchange(removed.removed, true)) return;
  if (removed.holds_authority) authority_joins = false;
  std::erase_if(invitations, [&](const Invitation& open) {
    return open.node == removed.id || std::ranges::count(open.sponsors, removed.id) > 0;
  });
  std::erase_if(members, [&](const ListedMember& listed) { return listed.id == removed.id; });
  members.push_back(std::move(removed));
  if (static_cast<std::size_t>(std::ranges::count(members, true, &ListedMember::removed)) > removed_max)
    members.erase(std::ranges::find(members, true, &ListedMember::removed));
}

void MemberList::use_authority(const std::string& fingerprint) {
  if (std::exchange(authority, fingerprint) == fingerprint) return;
  authority_joins = true;
  invitations.clear();
  std::erase_if(members, [](const ListedMember& member) { return !member.removed; });
}

std::string member_list_text(const MemberList& list) { return boost::json::serialize(state_json(list)); }

MemberList parse_member_list(const std::string& text) {
  try {
    MemberList list;
    json_codec::read(boost::json::parse(text), JsonPath{}, list);
    return list;
  } catch (const std::exception& error) {
    throw Failure(std::string("invalid member list: ") + error.what());
  }
}

void validate_node(const std::string& name, const std::string& address) {
  const auto plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  if (name.empty() || name.size() > node_name_bytes_max || !std::ranges::all_of(name, plain))
    throw BadRequest("a node's name must have 1 to 64 letters, digits, dots, hyphens or underscores. Pass another --name");
  const cluster::Address parsed = address_of(address);
  if (parsed.host.empty() || parsed.host == "0.0.0.0" || parsed.host == "::" || parsed.port == 0)
    throw BadRequest("other nodes cannot connect to '" + address + "'. Pass --listen with this machine's address and a port");
}

}  // namespace tally
