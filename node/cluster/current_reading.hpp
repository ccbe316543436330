// Linearizable reads (Raft's read index). A node gets the commit offset from the leader, and waits until it has reached it.
#pragma once

#include "messages/ids.hpp"
#include "messages/symbol.hpp"

namespace tally {

class RocksDbJournal;

// Runs on the leader. Returns the commit offset at the time of the call, once a majority has confirmed the leadership.
// Throws Failure: no_leader, BUSY if too many reads are waiting, or UNKNOWN.
Offset committed_anywhere(RocksDbJournal& journal, Symbol shard);

// Throws Failure (UNKNOWN) if this node does not catch up in time.
void await_committed_here(const RocksDbJournal& journal, Symbol shard, Offset wanted);

}  // namespace tally
