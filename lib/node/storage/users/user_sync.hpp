// The request that a process makes of its node after it has changed the user log.
#pragma once

#include <string>
#include <vector>

#include "node/config/data_directory.hpp"

namespace tally {

// Has the node send the log to the other nodes now. Returns the names of those that have not confirmed it, which is all of them
// if the node is stopped, and none outside a cluster.
std::vector<std::string> sync_user_log(const DataDirectory& data);

}  // namespace tally
