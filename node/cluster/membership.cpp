// Raft membership changes. A member's duty is its role (voter, learner or witness), and `gone` marks it as removed.
#include "node/cluster/membership.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <set>

#include "node/cluster/address_book.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/core/failure.hpp"
#include "persistence/consensus/membership.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {
namespace {

using consensus::Change;
using consensus::Refusal;

// The voters of a log after some of its members have left.
struct RemainingVoters {
  std::size_t count = 0;
  std::vector<consensus::NodeId> unavailable;
  bool can_lead = false;  // one of the available ones is not a witness

  bool have_majority() const { return can_lead && 2 * unavailable.size() < count; }
};

RemainingVoters voters_without(const std::set<consensus::NodeId>& leaving, const replication::ReplicaStatus& replica,
                               consensus::NodeId self, const NodeCalls& calls) {
  RemainingVoters voters;
  for (const replication::MemberStatus& member : replica.members) {
    if (member.duty == consensus::Duty::learner || leaving.contains(member.id)) continue;
    ++voters.count;
    const bool available = member.id == self ? !replica.suspect : calls.reaches(member.id) && !member.suspect;
    if (!available) voters.unavailable.push_back(member.id);
    voters.can_lead |= available && member.duty == consensus::Duty::voter;
  }
  return voters;
}

}  // namespace

// Makes at most one change in each log that this node leads, so that its members converge on the address book.
void keep_members(RocksDbJournal& journal, const AddressBook& book, const NodeCalls& calls) {
  const std::vector<ClusterMember> members = book.members();
  for (const replication::ReplicaStatus& replica : journal.replicas()) {
    if (replica.role != consensus::Role::leader) continue;
    for (const ClusterMember& wanted : members) {
      const auto found = std::find_if(replica.members.begin(), replica.members.end(),
                                      [&](const auto& member) { return member.id == wanted.id; });
      const bool member = found != replica.members.end();
      Change change{Change::Kind::add_learner, wanted.id, wanted.duty == consensus::Duty::witness, false};
      if (wanted.gone && !member) continue;
      if (!member && !calls.reaches(wanted.id)) continue;
      // Another voter may have gone down since the removal was accepted.
      if (wanted.gone && !voters_without({wanted.id}, replica, book.self(), calls).have_majority()) continue;
      if (wanted.gone)
        change.kind = Change::Kind::remove;
      else if (member && (found->duty == wanted.duty || found->duty != consensus::Duty::learner))
        continue;
      else if (member)
        change.kind = Change::Kind::promote;
      const Refusal refusal = journal.change(replica.shard, change);
      if (refusal == Refusal::none)
        spdlog::info("{}: node {} ({}) {}", replica.shard.text(), wanted.name, id_text(wanted.id),
                     change.kind == Change::Kind::add_learner ? "is now a learner"
                     : change.kind == Change::Kind::promote   ? "is now a voting member"
                                                              : "is no longer a member");
      break;  // one change at a time; the next call continues
    }
  }
}

void require_majority_without(const std::string& node, const AddressBook& book, const RocksDbJournal& journal,
                              const NodeCalls& calls) {
  const ClusterMember removed = book.named(node);
  std::set<consensus::NodeId> leaving{removed.id};
  for (const ClusterMember& member : book.members())
    if (member.gone) leaving.insert(member.id);
  for (const replication::ReplicaStatus& replica : journal.replicas()) {
    const RemainingVoters voters = voters_without(leaving, replica, book.self(), calls);
    if (voters.have_majority() || voters.unavailable.empty()) continue;  // let_leave() checks the total number of voters
    std::string names;
    for (const consensus::NodeId id : voters.unavailable) names += (names.empty() ? "" : ", ") + book.name_of(id);
    throw Refused("cannot remove '" + removed.name + "': the remaining voters of '" + std::string(replica.shard.text()) +
                  "' could not elect a leader, because this node cannot reach " + names +
                  ". Bring the missing nodes back, or remove them first");
  }
}

void require_voters_without(const ClusterMember& member, const RocksDbJournal& journal) {
  for (const replication::ReplicaStatus& replica : journal.replicas()) {
    std::vector<consensus::Member> members;
    members.reserve(replica.members.size());
    for (const replication::MemberStatus& one : replica.members) members.push_back({one.id, one.duty});
    if (consensus::refusal_of(members, {Change::Kind::remove, member.id, false, false}) == Refusal::last_voters)
      throw Refused("too few voters would remain for '" + std::string(replica.shard.text()) + "' without '" + member.name +
                    "'. Add another node first");
  }
}

// Marks the node as removed in the address book.
void let_leave(const std::string& node, AddressBook& book, const RocksDbJournal& journal) {
  book.change(node, [&](ClusterMember& member) {
    require_voters_without(member, journal);
    member.gone = true;
  });
}

void give_duty(const std::string& node, consensus::Duty duty, AddressBook& book, const RocksDbJournal& journal) {
  book.change(node, [&](ClusterMember& member) {
    for (const replication::ReplicaStatus& replica : journal.replicas())
      for (const replication::MemberStatus& voting : replica.members)
        if (voting.id == member.id && voting.duty != consensus::Duty::learner && voting.duty != duty)
          throw Refused("'" + member.name + "' is already a " + text_of(voting.duty) +
                        " and cannot change its duty. Remove it from the cluster, then rejoin it with an empty data directory");
    member.duty = duty;
  });
}

}  // namespace tally
