// Opens a data directory's journal in this process, for writing or read-only.
#pragma once

#include "node/config/data_directory.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {

// Opens for writing. Throws Unreachable if another process is writing, Damaged on corruption, and JournalError if the directory
// holds no journal.
std::shared_ptr<RocksDbJournal> open_own_journal(const DataDirectory& data, std::uint64_t disk_reserve_bytes);
std::shared_ptr<RocksDbJournal> open_own_journal(const DataDirectory& data, RocksDbOptions options);

// Opens read-only, for commands that run while the node is stopped. It records nothing, changes no file permissions, and needs
// only read access. Throws like open_own_journal().
std::shared_ptr<const Journal> open_resting_journal(const DataDirectory& data);

}  // namespace tally
