// A partial ChangeSubscription, rewritten for a cluster in which some node knows only changes that state all terms.
#pragma once

#include "messages/ledger.hpp"
#include "persistence/journal.hpp"

namespace tally {

// Fills in the other settings from the leader's own journal. A change that sets a loss limit or exceeds the investor's ceiling
// stays one that older nodes do not know, and is therefore refused.
void complete_for_older_nodes(ChangeSubscription& change, const Journal& journal, Symbol account);

}  // namespace tally
