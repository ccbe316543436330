// Reconciling with the broker on request, and the result in words.
#pragma once

#include "node/access/node_access.hpp"

namespace tally {

// None if the broker does not respond within 15 seconds. The request then stays pending.
std::optional<ReconciliationCompleted> reconcile_and_wait(NodeAccess& node, const RequestReconciliation& request,
                                                          const std::string& producer);

std::vector<std::string> reconciliation_lines(const ReconciliationCompleted& completed, const std::string& currency);

}  // namespace tally
