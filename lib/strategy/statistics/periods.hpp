// Monthly and yearly returns of an equity curve. A period's return is its last close / the previous period's last close - 1. The
// first period is measured from the starting equity.
#pragma once

#include <vector>

#include "strategy/statistics/daily_equity.hpp"

namespace tally::statistics {

struct PeriodReturn {
  int year = 0;
  unsigned month = 0;  // 1 to 12, or 0 for a whole year
  double earned = 0;   // the return, as a fraction
};

enum class Period { month, year };

// Returns the periods in time order, omitting those without a close. `starting_equity` must be positive.
std::vector<PeriodReturn> returns_by(Period period, const std::vector<DayClose>& closes, Money starting_equity);

}  // namespace tally::statistics
