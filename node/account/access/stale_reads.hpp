// Detection of stale reads from a cluster node that is stopped, cut off from the leader or catching up.
#pragma once

#include <vector>

#include "node/account/access/node_access.hpp"
#include "node/core/stale_read.hpp"

namespace tally {

// Returns the accounts whose data in `opened` may be out of date. The result is always empty for a single node.
std::vector<StaleRead> stale_reads(const DataDirectory& data, const OpenedJournal& opened, const std::vector<Symbol>& accounts);

}  // namespace tally
