// Where the records of a write-ahead log end that was written over zeros (wal_files.hpp) and never closed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>

namespace tally {

// Behind it are zeros, or what a power cut left of the last write, which nobody was told of: a write is told of when it is
// synced, and the next one begins after that. So what is damaged before a later write, or damaged without a hole of zeros in it,
// is no such rest: then the answer is the file's size, and RocksDB says what it thinks of it.
std::uint64_t end_of_wal(const std::filesystem::path& file);

// Gives an unknown type to each record that claims to belong to a recycled log (see guarded_files.hpp). `bytes` were read at
// `position` of a WAL or MANIFEST. Bytes before the first block boundary are left as they are.
void invalidate_recycled_records(std::span<char> bytes, std::uint64_t position);

}  // namespace tally
