// Reconciling with the broker on request, and the result in words.
#pragma once

#include "node/account/access/node_access.hpp"
#include "node/core/phrase.hpp"

namespace tally {

// Returns nothing if the broker does not respond within 15 seconds. The request then stays pending.
std::optional<ReconciliationCompleted> reconcile_and_wait(NodeAccess& node, const RequestReconciliation& request,
                                                          const std::string& producer);

std::vector<Phrase> reconciliation_lines(const ReconciliationCompleted& completed, NodeAccess& node);

// Compares the books with the broker's cash, if it reports any. Pass the result to prepare_close, with a journal that is opened
// afterwards.
SealCheck reconcile_for_seal(NodeAccess& node, const std::string& reason, const std::string& producer);

}  // namespace tally
