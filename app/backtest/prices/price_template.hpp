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
  // `table` must have read `bars` plain bars from `text`. Returns nullopt unless the columns are time, open, high, low, close and
  // volume.
  static std::optional<PriceTemplate> of(std::string_view text, const TableFile& table, std::size_t bars);

  // Parses the prices and volumes of another file. The result is valid until the next call. It is empty if anything but the
  // numbers differs, or if BarRows would not read a row as a PlainBar.
  std::span<const PlainBar> numbers_of(std::string_view text);

 private:
  std::string header_;
  std::string stamps_;  // the concatenated time cells, each with its comma
  std::size_t stamp_size_ = 0;
  std::vector<PlainBar> numbers_;
};

}  // namespace tally::backtest
