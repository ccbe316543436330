// The question for a new node's backup folder.
#pragma once

#include <string>

#include "node/config/data_directory.hpp"

namespace tally {

// Returns the created and checked folder, or an empty string for none. `given` is the value of --backup. Throws CommandFailed.
std::string ask_for_backup_folder(const DataDirectory& data, const std::string& given, bool interactive);

}  // namespace tally
