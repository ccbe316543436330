// The falls of a record, the deepest first: each from its peak, over its lowest close, to the first close that is back at the
// peak. The first of them is the drawdown of daily closes (drawdown.hpp).
#pragma once

#include <optional>
#include <vector>

#include "strategy/statistics/daily_equity.hpp"

namespace tally::statistics {

// Days are numbers since 1970-01-01, as those of the closes.
struct Fall {
  double depth = 0;                  // below zero
  std::optional<std::int64_t> peak;  // the last close at the peak; none: the starting equity
  std::int64_t trough = 0;
  std::optional<std::int64_t> recovered;  // none: still below
  std::uint64_t days = 0;                 // closes below the peak
};

// At most `most` of them; of equal depth the earlier first.
std::vector<Fall> deepest_falls(const std::vector<DayClose>& closes, std::size_t most);

}  // namespace tally::statistics
