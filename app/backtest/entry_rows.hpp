// Delta encoding of the rows of one form in a backtest's journal file.
//
// Numbers of the same kind in a row (counts, signed, wide) tend to move together, such as a time and its deadline. Each number is
// therefore stored as the change, since the previous row, of its distance from the preceding number of that kind. This is a
// signed wide varint, usually one byte. A string is prefixed with its length.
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
