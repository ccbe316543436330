// What a record earned by the month and by the year: last close / last close of the period before - 1, the first against the
// starting equity.
#pragma once

#include <vector>

#include "strategy/statistics/daily_equity.hpp"

namespace tally::statistics {

struct PeriodReturn {
  int year = 0;
  unsigned month = 0;  // 1 to 12; 0: the whole year
  double earned = 0;
};

enum class Period { month, year };

// In order of time; periods without a close are left out. `starting_equity` must be above zero.
std::vector<PeriodReturn> returns_by(Period period, const std::vector<DayClose>& closes, Money starting_equity);

}  // namespace tally::statistics
