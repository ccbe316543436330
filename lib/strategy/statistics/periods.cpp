#include "strategy/statistics/periods.hpp"

#include "market/calendar/civil_day.hpp"
#include "strategy/statistics/ratio.hpp"

namespace tally::statistics {

std::vector<PeriodReturn> returns_by(Period period, const std::vector<DayClose>& closes, Money starting_equity) {
  std::vector<PeriodReturn> all;
  Money before = starting_equity, last = starting_equity;
  for (const DayClose& close : closes) {
    const CivilDay date = civil_day(close.day);
    const unsigned month = period == Period::month ? date.month : 0;
    if (all.empty() || all.back().year != date.year || all.back().month != month) {
      all.push_back({date.year, month, 0});
      before = last;
    }
    last = close.equity.value;
    all.back().earned = ratio_of(last - before, before);
  }
  return all;
}

}  // namespace tally::statistics
