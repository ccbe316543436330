// The prefix of a shard's log that has been verified, so that the next start reads only later entries. It is a cache row with
// the hash chain's link at that offset, so it cannot apply to another log.
//
// Later damage to the prefix is detected by its readers, by verify(), and by a running node in the background.
#pragma once

#include "persistence/cache.hpp"
#include "persistence/log_format.hpp"
#include "persistence/log_rows.hpp"

namespace tally::checked_part {

// Thresholds for recording a prefix. A smaller log is verified at every start, which takes less than 0.1 s and reports damage at
// once.
constexpr Offset entries_min = 50'000;
constexpr std::uint64_t bytes_min = std::uint64_t{16} << 20;

// The prefix's last entry; 0 if the cache has none for this log.
Offset end(const Cache& cache, const LogRows& log, log_format::ShardNumber number, Symbol shard);
// Whether enough has been read since `checked` to record `last`.
constexpr bool is_worth_keeping(Offset checked, Offset last, std::uint64_t read_bytes) {
  return last > checked && (last - checked >= entries_min || read_bytes >= bytes_min);
}
// Records that all entries up to `link` were verified.
void put(Cache& cache, Symbol shard, const log_format::Link& link);

}  // namespace tally::checked_part
