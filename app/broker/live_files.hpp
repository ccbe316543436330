// The files that `tally broker go-live` copies into the new data directory, because relative paths are resolved against it.
#pragma once

#include <map>

#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"

namespace tally {

// The source of each file, by its relative path. `live` is the new profile. If tallyd is to run the broker process, the result
// includes `broker_file` and the keys that it names.
std::map<std::filesystem::path, std::filesystem::path> live_account_files(const DataDirectory& paper, Symbol paper_account,
                                                                          Profile live, const std::filesystem::path& broker_file);

}  // namespace tally
