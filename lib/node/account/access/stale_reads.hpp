// The age of what a cluster node returns to a reader while it is stopped, cut off from the leader or catching up.
#pragma once

#include <vector>

#include "node/account/access/node_access.hpp"
#include "node/core/stale_read.hpp"

namespace tally {

// Those of `accounts` that may be out of date in `opened`. Always empty if the node is the only one.
std::vector<StaleRead> stale_reads(const DataDirectory& data, const OpenedJournal& opened, const std::vector<Symbol>& accounts);

}  // namespace tally
