// Leadership transfers in a healthy cluster. Accounts are rebalanced among the nodes that opt in (`spreads`).
#include "node/cluster/hand_overs.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>

#include "node/cluster/address_book.hpp"
#include "node/cluster/cluster_accounts.hpp"
#include "node/cluster/fitness.hpp"
#include "node/cluster/hosted_account.hpp"
#include "node/cluster/node_calls.hpp"

namespace tally {
namespace {

using replication::NodeId;

constexpr Offset transfer_lag_entries_max = 1'024;  // a member that lags by more entries must catch up before a transfer

std::int64_t rebalancing_clock_ns() { return std::chrono::steady_clock::now().time_since_epoch().count(); }

bool all_members_caught_up(const replication::ReplicaStatus& replica) {
  return std::all_of(replica.members.begin(), replica.members.end(), [&](const replication::MemberStatus& member) {
    return !member.suspect && member.duty != consensus::Duty::learner &&
           member.match + transfer_lag_entries_max >= replica.committed;
  });
}

}  // namespace

HandOvers::HandOvers(const SpreadPace& pace, const RocksDbJournal& journal, const AddressBook& book,
                     const ClusterAccounts& accounts, const Fitness& fitness, NodeCalls& calls)
    : journal_(journal), book_(book), accounts_(accounts), fitness_(fitness), calls_(calls), balancer_(book.self(), pace) {}

void HandOvers::rebalance() {
  std::vector<NodeId> nodes;
  bool healthy = fitness_.unfit().empty();
  for (const ClusterMember& member : book_.members()) {
    if (member.gone) continue;
    if (member.id == book_.self() && !member.spreads) return;
    healthy &= member.id == book_.self() || calls_.reaches(member.id);
    if (member.duty == consensus::Duty::voter && member.spreads) nodes.push_back(member.id);
  }
  std::vector<LedAccount> accounts;
  for (const Symbol name : accounts_.names()) {
    const auto replica = journal_.replica(name);
    LedAccount& led = accounts.emplace_back();
    led.account = name;
    if (!replica) continue;
    led.leader = replica->leader;
    led.may_move = replica->role == consensus::Role::leader && all_members_caught_up(*replica) && accounts_.find(name)->spreads();
  }
  std::optional<HandOver> next_transfer;
  {
    std::lock_guard lock(mutex_);
    next_transfer = balancer_.look(accounts, nodes, healthy, rebalancing_clock_ns());
  }
  if (!next_transfer) return;
  spdlog::info("{}: rebalancing, transferring leadership to {}", next_transfer->account.text(), id_text(next_transfer->to));
  accounts_.find(next_transfer->account)->transfer(next_transfer->to);
}

// Transfers the account at an operator's request. The target is notified first, so that rebalancing does not undo it.
void HandOvers::transfer_by_operator(Symbol account, NodeId target) {
  if (target == book_.self()) return note_operator_assignment(account);
  if (calls_.reaches(target)) {
    try {
      calls_.ask(target, {{"op", "placed"}, {"account", account.text()}});
    } catch (const Failure& failed) {
      spdlog::debug("cannot notify {} that {} was assigned to it: {}", id_text(target), account.text(), failed.what());
    }
  }
  accounts_.find(account)->transfer(target);
}

// Notes that an operator assigned the account to this node.
void HandOvers::note_operator_assignment(Symbol account) {
  std::lock_guard lock(mutex_);
  balancer_.placed(account, rebalancing_clock_ns());
}

}  // namespace tally
