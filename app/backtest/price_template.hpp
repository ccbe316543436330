// The header and time cells of a price file that was read in full.
//
// The files of a universe often differ only in their numbers. The layout, the calendar and the notes of such a file are then
// already known, and only its numbers have to be parsed.
#pragma once

#include <span>

#include "files/bar_rows.hpp"

namespace tally::backtest {

class PriceTemplate {
 public:
  // `table` has delivered `bars` plain bars of `text`. Returns none unless its columns are time, open, high, low, close and
  // volume.
  static std::optional<PriceTemplate> of(std::string_view text, const TableFile& table, std::size_t bars);

  // Empty if anything but the numbers differs, or BarRows would not read a row as plain. Valid until the next call.
  std::span<const PlainBar> numbers_of(std::string_view text);

 private:
  std::string header_;
  std::string stamps_;  // each with its comma
  std::size_t stamp_size_ = 0;
  std::vector<PlainBar> numbers_;
};

}  // namespace tally::backtest
