// Where topics stand in a node's data directory, and which logs are read where none is named.
#pragma once

#include "node/config/data_directory.hpp"
#include "node/core/shard_names.hpp"

namespace tally {

inline std::filesystem::path topics_socket(const DataDirectory& data) { return data.path / "topics.sock"; }
inline std::filesystem::path cursors_file(const DataDirectory& data) { return data.path / "cursors.json"; }

}  // namespace tally
