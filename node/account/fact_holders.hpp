// The holders of a fact whose effective time has passed. The treasury knows only the present ones, so the command queue reads
// them from the journal.
#pragma once

#include <span>

#include "node/storage/shard_reading.hpp"

namespace tally {

// Overwrites the sender's holders. An effective time of zero becomes `now`.
void complete_fact(BookFact& command, const Journal& journal, Symbol account, Time now);

// The same for a preview. `reading` is the account after the journal's entries up to `end` and then `unrecorded`.
void complete_fact(BookFact& command, const Journal& journal, Symbol account, Time now, ShardReading& reading, Offset end,
                   std::span<const Entry> unrecorded);

}  // namespace tally
