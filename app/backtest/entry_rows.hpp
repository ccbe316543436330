// Rows of one form as a file keeps them: each number by what changed since the last row.
//
// A row's numbers of one kind (counts, signed ones, wide ones) go together: a time and a deadline, a price and its spread. So
// what is said of a number is how much its distance to the one before it, of that kind in the same row, has grown since the last
// row: a signed wide varint, most of one byte. A text stands behind its length.
#pragma once

#include <vector>

#include "actors/host/backtest/fast_path/row.hpp"
#include "messages/stored_reader.hpp"

namespace tally::backtest {

class EntryRows {
 public:
  static constexpr std::size_t size_max = fast_path::Row::values_max * fast_path::Row::room;  // of a row, and what it scribbles

  // Both go on from the row before. Returns the end.
  std::uint8_t* write(const fast_path::Row& row, std::uint8_t* to);
  // Throws StoredError where there is no such row.
  void read(StoreReader& in, std::span<const fast_path::As> kinds, fast_path::Row& row);

 private:
  using Number = unsigned __int128;  // which wraps round, and so comes back
  struct Place {
    Number distance = 0;     // in the last row
    std::size_t before = 0;  // the place of the number before, of its kind; its own: there is none
  };

  template <class KindOf>
  void begin(std::size_t values, const KindOf& kind_of);

  std::vector<Place> places_;
};

}  // namespace tally::backtest
