// Leadership transfer for the two replicated logs that belong to the cluster itself and not to an account.
#include "node/cluster/own_logs.hpp"

#include "node/cluster/account_directory.hpp"
#include "node/cluster/fitness.hpp"
#include "node/cluster/leaderships.hpp"
#include "node/cluster/system_log.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {

std::array<Symbol, 2> own_logs() { return {AccountDirectory::shard(), SystemLog::shard()}; }

void hand_on_own_logs(RocksDbJournal& journal, const Leaderships& leaderships) {
  const auto transfer_leadership = [&](Symbol shard) {
    const auto replica = journal.replica(shard);
    for (const replication::MemberStatus& member : replica->members)
      if (member.id != journal.self() && member.duty == consensus::Duty::voter && !member.suspect &&
          journal.transfer(shard, member.id, true) == consensus::Refusal::none)
        return;
  };
  for (const Symbol shard : own_logs())
    if (leaderships.term(shard) != 0) transfer_leadership(shard);
}

void hand_on_own_logs(RocksDbJournal& journal, const Leaderships& leaderships, const Fitness& fitness) {
  for (const Symbol shard : own_logs())
    if (leaderships.term(shard) != 0)
      if (const consensus::NodeId other = fitness.successor(shard); other != consensus::nobody)
        journal.transfer(shard, other, true);
}

}  // namespace tally
