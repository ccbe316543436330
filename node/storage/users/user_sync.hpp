// Triggers replication of the user log after this process has changed it.
#pragma once

#include <string>
#include <vector>

#include "node/config/data_directory.hpp"

namespace tally {

// Requests that the local node send the log to its peers now. Returns the peers that have not confirmed. That is every peer if
// the node is stopped, and none outside a cluster.
std::vector<std::string> sync_user_log(const DataDirectory& data);

}  // namespace tally
