// Invites, admits and removes cluster nodes. The leader of the account directory (a replicated log) commits each change of the
// member list. To bind a member is to record its key.
#include "node/cluster/member_registry.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>
#include <thread>

#include "actors/host/live/time_authority.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"
#include "node/cluster/certificates/authority.hpp"
#include "node/cluster/account_directory.hpp"
#include "node/cluster/address_book.hpp"
#include "node/cluster/invitation_token.hpp"
#include "node/cluster/leader_calls.hpp"
#include "node/cluster/membership.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using replication::NodeId;

constexpr const char* member_change_op = "change_members";
constexpr std::int64_t admission_lifetime_ns = 86'400 * ns_per_s;
constexpr std::chrono::seconds key_report_interval{1};
constexpr std::chrono::seconds directory_start_timeout{10};

ListedMember listed_from(const ClusterMember& member) {
  return {member.id, member.name, member.address, member.duty == consensus::Duty::witness};
}

std::string unused_node_name(const MemberList& list, const std::string& wanted) {
  std::string name = wanted;
  const auto has_name = [&](const ListedMember& member) { return member.name == name; };
  for (int number = 2; std::ranges::any_of(list.members, has_name); ++number) name = wanted + '-' + std::to_string(number);
  return name;
}

bool belongs_to_a_log(const RocksDbJournal& journal, NodeId node) {
  return std::ranges::any_of(journal.replicas(), [&](const replication::ReplicaStatus& replica) {
    return std::ranges::count(replica.members, node, &replication::MemberStatus::id) > 0;
  });
}

bool poll_until_true(std::chrono::seconds timeout, const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return true;
}

}  // namespace

// ---- commands ----

json::object MemberRegistry::invite(std::uint64_t seconds) {
  if (seconds == 0 || seconds > static_cast<std::uint64_t>(invitation_lifetime_max.count()))
    throw BadRequest("an invitation must expire after 1 second to 24 hours. Pass another --expires");
  require_member_list();
  InvitationToken token{book_.cluster(), new_invitation_secret(), {{book_.own().address, own_report().key}}};
  Invitation invitation{Time{wall_clock().ns + static_cast<std::int64_t>(seconds) * ns_per_s},
                        {book_.self()},
                        invitation_secret_hash(token.secret)};
  const MemberList list = access_.list();
  for (const ClusterMember& member : book_.members()) {
    const ListedMember* listed = list.find(member.id);
    if (member.gone || !listed || !calls_.reaches(member.id) || token.contacts.size() == InvitationToken::contacts_max) continue;
    token.contacts.push_back({member.address, listed->key});
    invitation.sponsors.push_back(member.id);
  }
  propose({{"change", "invite"}, {"invitation", state_json(invitation)}});
  json::array addresses;
  for (const InvitationToken::Contact& contact : token.contacts) addresses.emplace_back(contact.address);
  return {
      {"token", invitation_text(token)}, {"expires_at", iso_time(invitation.expires_at)}, {"addresses", std::move(addresses)}};
}

json::object MemberRegistry::join(const cluster::PeerIdentity& peer, const json::object& request) {
  require_member_list();
  const ListedMember joiner{peer.id, text_at(request, "name"), text_at(request, "address"), request.at("witness").as_bool(),
                            peer.key};
  propose({{"change", "redeem"},
           {"secret_hash", invitation_secret_hash(text_at(request, "secret"))},
           {"member", state_json(joiner)},
           {"rename", request.at("rename").as_bool()}});
  spdlog::info("node {} ({}) has joined by invitation", book_.name_of(peer.id), id_text(peer.id));
  return {{"authority", read_file(access_.certificates() / cluster::authority_file)},
          {"members", member_list_text(access_.list())},
          {"book", book_text(book_.members())}};
}

json::object MemberRegistry::admit(const std::string& certificate) {
  require_member_list();
  cluster::PeerIdentity peer;
  try {
    peer = cluster::identify(certificate, access_.certificates());
  } catch (const cluster::CertificateError& error) {
    throw BadRequest(std::string("cannot admit the node: ") + error.what() + ". Issue one with `tally certs issue`");
  }
  const Invitation invitation{Time{wall_clock().ns + admission_lifetime_ns}, {book_.self()}, "", peer.id, peer.key};
  propose({{"change", "invite"}, {"invitation", state_json(invitation)}});
  return {{"id", id_text(peer.id)}, {"key", peer.key}, {"expires_at", iso_time(invitation.expires_at)}};
}

void MemberRegistry::require_invitations() {
  require_member_list();
  propose({{"change", "require_invitations"}});
}

void MemberRegistry::remove(const std::string& node) {
  refuse_if_removed(book_.self());
  const ClusterMember member = book_.named(node);
  require_majority_without(node, book_, journal_, calls_);
  require_voters_without(member, journal_);
  if (uses_member_list())
    propose({{"change", "remove"}, {"member", state_json(listed_from(member))}});
  else
    let_leave(node, book_, journal_);
  if (!poll_until_true(3 * leaving_time_max, [&] { return access_.revoked(member.id); }))
    throw OutcomeUnknown("'" + member.name + "' was removed, but may still be connected. Check with `tally cluster status`");
}

bool MemberRegistry::uses_member_list() const { return book_.certified() && directory_.format() != 0; }

void MemberRegistry::require_member_list() const {
  refuse_if_removed(book_.self());
  if (!book_.certified()) throw Refused("this cluster has no certificates. Add them first with `tally cluster certify`");
  if (!poll_until_true(directory_start_timeout, [this] { return directory_.format() != 0; }))
    throw TryAgain("NO_LEADER: this node has not reached the cluster yet. Check `tally cluster status`, and try again");
}

void MemberRegistry::propose(json::object change) {
  change["op"] = member_change_op;
  const std::string list = text_at(leaders_.run(AccountDirectory::shard(), member_change_op, change), "list");
  calls_.tell_all({{"op", "members"}, {"list", list}});
  receive(list);
}

// ---- on the directory's leader ----

json::object MemberRegistry::commit(NodeId from, const json::object& request) {
  if (!uses_member_list()) throw TryAgain("NO_LEADER: the leader has not read the account directory yet. Try again");
  adopt_from_log(directory_.change_member_list([&](const std::string& newest) -> std::optional<std::string> {
    adopt_from_log(newest);
    const MemberList before = access_.list();
    MemberList list = before;
    refuse_if_removed(from);
    apply(list, from, request);
    if (list == before) return std::nullopt;
    ++list.version;
    list.origin = replication::founding_of(journal_.generation(AccountDirectory::shard()));
    return member_list_text(list);
  }));
  return {{"list", member_list_text(access_.list())}};
}

void MemberRegistry::apply(MemberList& list, NodeId from, const json::object& change) const {
  const std::string kind = text_at(change, "change");
  ListedMember member;
  if (const json::value* given = change.if_contains("member")) json_codec::read(*given, JsonPath{}, member);
  if (kind == "bind" && member.id == from) return list.bind(member);
  require_all_bound(list);
  if (kind == "invite") {
    Invitation invitation;
    json_codec::read(change.at("invitation"), JsonPath{}, invitation);
    list.invite(std::move(invitation), wall_clock());
  } else if (kind == "redeem") {
    const bool repeated = list.find(member.id) != nullptr;
    if (change.at("rename").as_bool()) member.name = unused_node_name(list, member.name);
    list.redeem(text_at(change, "secret_hash"), member, wall_clock());
    for (const ClusterMember& other : book_.members())
      if (!repeated && !other.gone && (other.address == member.address || other.id == member.id))
        throw Refused("node '" + other.name +
                      "' already has this address or id. Pass another --listen, or first run "
                      "`tally cluster remove " +
                      other.name + "` on a member");
  } else if (kind == "remove") {
    list.remove(member);
  } else if (kind == "require_invitations") {
    list.authority_joins = false;
  } else {
    throw BadRequest("unknown change of the member list");
  }
}

// A change may disable joining by certificate alone, which would lock out a member whose key is not listed yet.
void MemberRegistry::require_all_bound(const MemberList& list) const {
  for (const ClusterMember& member : book_.members())
    if (!member.gone && !list.find(member.id) && (member.id == book_.self() || calls_.reaches(member.id)))
      throw TryAgain("BUSY: node '" + member.name + "' has not reported its key yet. Try again, or stop that node");
}

// ---- on every node ----

void MemberRegistry::receive(const std::string& committed_list) {
  access_.adopt(parse_member_list(committed_list));
  update_address_book();
}

void MemberRegistry::follow_directory() {
  adopt_from_log(directory_.take_member_list());
  update_address_book();
}

void MemberRegistry::adopt_from_log(const std::string& text) {
  if (text.empty() || !book_.certified()) return;
  if (parse_member_list(text).origin == replication::founding_of(journal_.generation(AccountDirectory::shard()))) receive(text);
}

// Every listed key shows in `tally cluster status`, even if its node has never started.
void MemberRegistry::update_address_book() {
  const MemberList list = access_.list();
  const std::vector<ClusterMember> book = book_.members();
  std::vector<ClusterMember> rows;
  for (const ListedMember& member : list.members) {
    const auto existing = std::ranges::find(book, member.id, &ClusterMember::id);
    if (existing != book.end() && (existing->gone || !member.removed)) continue;
    const consensus::Duty duty = member.witness ? consensus::Duty::witness : consensus::Duty::voter;
    rows.push_back(existing != book.end() ? *existing : ClusterMember{member.id, member.name, member.address, duty});
    rows.back().gone = member.removed;
  }
  if (!rows.empty()) book_.merge_from_peer(book_text(rows));
}

void MemberRegistry::revoke_removed() {
  for (const ClusterMember& member : book_.members()) {
    if (!member.gone || access_.revoked(member.id)) continue;
    const Clock::time_point since = leaving_since_.try_emplace(member.id, Clock::now()).first->second;
    if (belongs_to_a_log(journal_, member.id) && Clock::now() - since < leaving_time_max) continue;
    book_.disconnect(member.id);
    access_.revoke(member.id);
    leaving_since_.erase(member.id);
    version_sent_.erase(member.id);
    spdlog::info("node {} ({}) was removed, and its access is revoked", member.name, id_text(member.id));
  }
}

void MemberRegistry::maintain() {
  if (!book_.certified() || is_removed(book_.self())) return;
  const MemberList list = access_.list();
  std::erase_if(version_sent_, [this](const auto& sent) { return !calls_.reaches(sent.first); });
  for (const NodeId peer : calls_.reachable()) {
    try {
      if (version_sent_[peer] != list.version) calls_.ask(peer, {{"op", "members"}, {"list", member_list_text(list)}});
      version_sent_[peer] = list.version;
    } catch (const Failure& failure) {
      spdlog::debug("cannot send the member list to {}: {}", id_text(peer), failure.what());
    }
  }

  if (!uses_member_list() || Clock::now() < report_due_) return;
  const auto submit = [this](const char* change, const ListedMember& member) {
    const json::object request{{"op", member_change_op}, {"change", change}, {"member", state_json(member)}};
    receive(text_at(leaders_.run_once(AccountDirectory::shard(), member_change_op, request), "list"));
  };
  const ListedMember own = own_report();
  MemberList bound = list;
  bound.bind(own);
  if (bound != list) submit("bind", own);
  // Add removals that predate the list or come from a forced recovery. Do not add back those that a full list has dropped.
  // A removal may disable joining by certificate alone, so it waits for the key of a member that has not been upgraded yet.
  const std::vector<ClusterMember> members = book_.members();
  const bool all_bound =
      std::ranges::all_of(members, [&](const ClusterMember& member) { return member.gone || bound.find(member.id); });
  for (const ClusterMember& member : members) {
    const ListedMember* listed = list.find(member.id);
    if (all_bound && member.gone && (listed ? !listed->removed : list.members.size() < MemberList::removed_max))
      submit("remove", listed_from(member));
  }
  report_due_ = Clock::now() + key_report_interval;
}

ListedMember MemberRegistry::own_report() const {
  ListedMember own = listed_from(book_.own());
  own.key = cluster::facts_of(read_file(access_.certificates() / cluster::node_file)).key;
  own.holds_authority = std::filesystem::exists(data_.authority() / authority_key_file) ||
                        std::filesystem::exists(access_.certificates() / authority_key_file);
  own.founder = book_.founds();
  return own;
}

bool MemberRegistry::is_removed(NodeId node) const {
  return book_.has_left(node) || (node == book_.self() && access_.revoked_by_peer());
}

void MemberRegistry::refuse_if_removed(NodeId node) const {
  if (is_removed(node))
    throw Refused("REMOVED: node '" + book_.name_of(node) +
                  "' was removed from the cluster. Use another node. To add this "
                  "machine again, join with an empty data directory and a new invitation");
}

void MemberRegistry::describe(json::object& status) const {
  const MemberList list = access_.list();
  status["removed"] = is_removed(book_.self());
  status["authority_joins"] = list.authority_joins;
  status["invitations"] =
      std::ranges::count_if(list.invitations, [](const Invitation& one) { return wall_clock() < one.expires_at; });
  for (json::value& row : status.at("nodes").as_array()) {
    const ListedMember* member = list.find(id_of(text_at(row.as_object(), "id")).value_or(0));
    row.as_object()["key"] = member ? member->key : "";
  }
}

}  // namespace tally
