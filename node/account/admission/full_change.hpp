// Conversion of a partial ChangeSubscription into a full one, for a cluster in which some node does not support partial changes.
#pragma once

#include "messages/ledger.hpp"
#include "persistence/journal.hpp"

namespace tally {

// Fills in the omitted settings from the leader's journal. A change that sets a loss limit or exceeds the investor's ceiling
// cannot be expressed for older nodes, and is therefore refused.
void complete_for_older_nodes(ChangeSubscription& change, const Journal& journal, Symbol account);

}  // namespace tally
