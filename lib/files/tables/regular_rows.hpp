// The parsed times of a table's held (read-ahead) rows, up to the first row that is too short or has no valid time.
//
// Several checks inspect the held rows before the first row is delivered. They share this one pass, which suffices for most
// files.
#pragma once

#include <vector>

#include "files/tables/layout.hpp"
#include "files/tables/row_time.hpp"

namespace tally {

struct RegularRows {
  RowTime reader{};     // parser state after the last parsed row
  std::size_t end = 0;  // the index of the next held row
  std::vector<Time> times{};
  std::vector<std::int64_t> local_times{};
  std::vector<bool> numeric{};  // per column, whether every cell begins with a digit
  bool stopped = false;         // parsing stopped because a row is too short or has no valid time

  // Adds the rows that have been held since the last call.
  void extend(const RowTexts& rows, const Layout& layout);
};

}  // namespace tally
