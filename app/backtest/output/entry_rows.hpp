// Delta encoding of the rows in a backtest's journal file. One object handles all rows that have the same layout.
//
// Numbers of the same kind in a row (counts, signed, wide) tend to move together, such as a time and its deadline. The encoder
// therefore subtracts the preceding number of that kind, and stores only how this difference has changed since the previous row.
// The result is a signed 128-bit varint, usually one byte. A string is prefixed with its length.
#pragma once

#include <vector>

#include "actors/host/backtest/fast_path/row.hpp"
#include "messages/stored_reader.hpp"

namespace tally::backtest {

class EntryRows {
 public:
  // The buffer size that write() needs for one row, including scratch bytes that it may overwrite beyond the row's end.
  static constexpr std::size_t size_max = fast_path::Row::values_max * fast_path::Row::room;

  // Encodes `row` relative to the previously written row. Returns the end of the output.
  std::uint8_t* write(const fast_path::Row& row, std::uint8_t* to);
  // Decodes the next row relative to the previously read row. Throws StoredError if the input is not a valid row.
  void read(StoreReader& in, std::span<const fast_path::As> kinds, fast_path::Row& row);

 private:
  using Number = unsigned __int128;  // unsigned, so that overflow wraps and decoding restores the value
  struct ColumnState {
    Number distance = 0;        // the difference from the reference column in the previous row
    std::size_t reference = 0;  // the nearest earlier column of the same kind, or this column if there is none
  };

  template <class KindOf>
  void choose_reference_columns(std::size_t values, const KindOf& kind_of);

  std::vector<ColumnState> columns_;
};

}  // namespace tally::backtest
