// Finds the end of the records in a preallocated write-ahead log (wal_files.hpp) that was not closed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>

namespace tally {

// Returns the offset after the last complete record, if only zeros or a torn final write follow it. A torn write was never
// acknowledged, because each write is synced before its acknowledgement and before the next write. Damage that precedes a later
// record, or has no run of zeros, is not a torn write. In that case the file's size is returned, so that RocksDB sees the
// corruption.
std::uint64_t end_of_wal(const std::filesystem::path& file);

// Gives an unknown type to each record that claims to belong to a recycled log (see guarded_files.hpp). `bytes` were read at
// `position` of a WAL or MANIFEST. Bytes before the first block boundary are left as they are.
void invalidate_recycled_records(std::span<char> bytes, std::uint64_t position);

}  // namespace tally
