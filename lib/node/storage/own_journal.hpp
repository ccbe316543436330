// A data directory's journal, opened by this process: to write it, or only to read it.
#pragma once

#include "node/config/data_directory.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {

// Throws Unreachable where another process writes it, Damaged, and JournalError where it is no journal.
std::shared_ptr<RocksDbJournal> open_own_journal(const DataDirectory& data, std::uint64_t disk_reserve_bytes);
std::shared_ptr<RocksDbJournal> open_own_journal(const DataDirectory& data, RocksDbOptions options);

// For commands that only read, while no node runs: it records nothing, changes nobody's rights, and works where this user may
// read and no more. Throws as the other does.
std::shared_ptr<const Journal> open_resting_journal(const DataDirectory& data);

}  // namespace tally
