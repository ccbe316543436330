// Linearizable reads (Raft's read index). committed_anywhere() runs on the leader and returns its confirmed commit offset. The
// reading node then waits in await_committed_here() until it has reached that offset.
#include "node/cluster/current_reading.hpp"

#include <atomic>
#include <chrono>
#include <thread>

#include "node/cluster/hosted_account.hpp"
#include "persistence/leadership_lost.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;

constexpr auto read_barrier_timeout = 2s;
constexpr auto read_catch_up_timeout = 10s;

// A limit per process. Only a few threads serve other nodes, and reads that wait for a majority must not occupy all of them.
constexpr int barriers_max = 8;
std::atomic<int> barriers_waited_for{0};

}  // namespace

Offset committed_anywhere(RocksDbJournal& journal, Symbol shard) {
  const struct BarrierSlot {
    ~BarrierSlot() { --barriers_waited_for; }
    const int before = barriers_waited_for++;
  } slot;
  if (slot.before >= barriers_max) throw TryAgain("BUSY: too many concurrent reads are waiting for the leader. Try again");
  try {
    return journal.read_barrier(shard, read_barrier_timeout);
  } catch (const LeadershipLost& lost) {
    throw no_leader(shard);
  } catch (const JournalError& error) {
    throw OutcomeUnknown(error.what());
  }
}

void await_committed_here(const RocksDbJournal& journal, Symbol shard, Offset wanted) {
  const auto until = std::chrono::steady_clock::now() + read_catch_up_timeout;
  while (journal.committed(shard) < wanted) {
    if (std::chrono::steady_clock::now() > until)
      throw OutcomeUnknown("this node has " + std::to_string(journal.committed(shard)) + " of " + std::to_string(wanted) +
                           " journal entries of '" + std::string(shard.text()) +
                           "' and is still catching up. Try again in a moment");
    std::this_thread::sleep_for(2ms);
  }
}

}  // namespace tally
