// Finds the end of the records in a preallocated write-ahead log (wal_files.hpp) that was not closed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>

namespace tally {

// Only zeros may follow, or the remains of the last write before a power cut. That write was never acknowledged, because each
// write is synced before its acknowledgement and before the next write. Damage before a later write, or without a run of zeros,
// has another cause. The file's size is then returned, so that RocksDB judges the damage.
std::uint64_t end_of_wal(const std::filesystem::path& file);

// Gives an unknown type to each record that claims to belong to a recycled log (see guarded_files.hpp). `bytes` were read at
// `position` of a WAL or MANIFEST. Bytes before the first block boundary are left as they are.
void invalidate_recycled_records(std::span<char> bytes, std::uint64_t position);

}  // namespace tally
