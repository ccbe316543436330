// Lookup of the holders for a backdated fact (a corporate action or a payment that is not a trade). The treasury knows only the
// current holders, so admission reads past ones from the journal.
#pragma once

#include "node/account/admission/admit.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

// Overwrites the sender's holders. An effective time of zero is replaced by the current time.
void complete_fact(BookFact& command, AdmissionContext& context);

// Whether an entry after `command.read_through` may change the fact's holders.
bool has_past_changed(const BookFact& command, const AdmissionContext& context);

}  // namespace tally
