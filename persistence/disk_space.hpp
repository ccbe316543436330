// Checks for free disk space, made before RocksDB is asked to write. RocksDB does not recover from a write that hit a full disk.
#pragma once

#include <cstdint>
#include <filesystem>

#include "persistence/journal.hpp"

namespace tally {

// The disk has too little free space, and nothing was changed.
struct DiskFull : JournalError {
  explicit DiskFull(const std::filesystem::path& directory);
};

// Whether a database in `directory` can be opened for writing. True if the file system does not report its size.
bool has_room_to_open(const std::filesystem::path& directory);

// Whether the journal's write-ahead log can be turned into table files, as a checkpoint does.
bool has_room_to_flush(const std::filesystem::path& journal_directory);

}  // namespace tally
