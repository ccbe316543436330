// The holders of a fact whose effective time has passed. The treasury knows only the present ones, so admission reads them from
// the journal.
#pragma once

#include <span>

#include "node/account/admission/admit.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

// Overwrites the sender's holders. An effective time of zero becomes the present.
void complete_fact(BookFact& command, AdmissionContext& context);

// Whether an entry after `command.read_through` may change the fact's holders.
bool has_past_changed(const BookFact& command, const AdmissionContext& context);

// Released forms. `reading` is the account after the journal's entries up to `end` and then `unrecorded`.
void complete_fact(BookFact& command, const Journal& journal, Symbol account, Time now);
void complete_fact(BookFact& command, const Journal& journal, Symbol account, Time now, ShardReading& reading, Offset end,
                   std::span<const Entry> unrecorded);

}  // namespace tally
