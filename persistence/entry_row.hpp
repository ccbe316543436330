// A database row with one entry, or with several that were written together, keyed by the last offset. Packing changes no
// entry's bytes, so it affects neither checksums nor the hash chain.
#pragma once

#include "persistence/log_format.hpp"
#include "persistence/log_rows.hpp"

namespace tally {

constexpr std::size_t packed_row_bytes_max = std::size_t{64} << 10;

// The values in a row, one after the other.
class RowValues {
 public:
  // `last`: the offset in the row's key.
  RowValues(Offset last, std::string_view row);

  bool fits() const { return next_ != 0; }  // the row's header is valid
  Offset next() const { return next_; }     // the offset that take() returns next
  bool at_end() const { return next_ > last_; }
  // Returns the next value. If the row is damaged or truncated, the returned bytes fail to parse as an entry.
  std::string_view take();

 private:
  const Offset last_;
  Offset next_;
  std::string_view sizes_, values_;  // no sizes if the row has one value
};

// Puts the values of consecutive entries, the first at `first`, in one row.
void put_row(RowBatch& batch, log_format::ShardNumber shard, Offset first, std::span<const std::string_view> values);

}  // namespace tally
