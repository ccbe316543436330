// The times of a table's held rows, up to the first row that is too short or has no valid time.
//
// Several checks look at the held rows before the first one is delivered. They share this one pass, which covers most files.
#pragma once

#include <vector>

#include "files/tables/layout.hpp"
#include "files/tables/row_time.hpp"

namespace tally {

struct RegularRows {
  RowTime reader{};     // after the last of these rows
  std::size_t end = 0;  // the index of the next held row
  std::vector<Time> times{};
  std::vector<std::int64_t> local_times{};
  std::vector<bool> numeric{};  // by column: each of its cells begins with a digit
  bool stopped = false;         // the next row is not regular

  // Adds the rows that have been held since the last call.
  void extend(const RowTexts& rows, const Layout& layout);
};

}  // namespace tally
