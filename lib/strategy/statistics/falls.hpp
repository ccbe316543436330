// The drawdown periods of an equity curve. Each runs from a peak through its trough to the first close that regains the peak. The
// deepest is the maximum drawdown of daily closes (drawdown.hpp).
#pragma once

#include <optional>
#include <vector>

#include "strategy/statistics/daily_equity.hpp"

namespace tally::statistics {

// One drawdown period. Dates are days since 1970-01-01.
struct Fall {
  double depth = 0;                  // a negative fraction of the peak
  std::optional<std::int64_t> peak;  // last day at the peak, or empty if the peak is the starting equity
  std::int64_t trough = 0;
  std::optional<std::int64_t> recovered;  // empty if not recovered yet
  std::uint64_t days = 0;                 // closes below the peak
};

// Returns up to `count_max` drawdowns, deepest first. Ties are in time order.
std::vector<Fall> deepest_falls(const std::vector<DayClose>& closes, std::size_t count_max);

}  // namespace tally::statistics
