// The writer of incremental copies (backup_copy.hpp).
//
// - A copy is published only after its new files were read back, and nothing is deleted for it before that.
// - A node writes and deletes only in a series whose export its own journal continues.
// - With a recovery key, no plaintext reaches the folder, and the node's plain series are replaced by encrypted ones.
//
// It exports the new entries instead of copying RocksDB's files. A checkpoint needs a flush, and every few flushes a compaction
// rewrites the old files, so sharing them would not keep the cost independent of the account's age.
#pragma once

#include <functional>
#include <set>

#include "app/backup/backup.hpp"
#include "app/backup/backup_copy.hpp"

namespace tally {

// Adds a copy to `folder`, which must exist. The report counts only the files that were written. Calls `progress` after each
// file. Throws Failure.
BackupReport add_backup_copy(const DataDirectory& data, const std::filesystem::path& folder, Time now,
                             const std::function<void()>& progress);
// The same, without the checks and the record that belong to a folder in lasting use. Also throws std::system_error.
BackupReport write_backup_copy(const DataDirectory& data, const std::filesystem::path& folder, Time now,
                               const std::function<void()>& progress);

// The numbers of the copies to keep: the newest, and the first of each of the last 7 days and 12 months that have one. Periods
// are counted, not dated, so neither a long pause nor a wrong date expires the others.
std::set<std::uint64_t> retained_copies(const std::vector<BackupCopy>& copies);

}  // namespace tally
