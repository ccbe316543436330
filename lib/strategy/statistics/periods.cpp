// Monthly or yearly returns from daily closing equity.
#include "strategy/statistics/periods.hpp"

#include "market/calendar/civil_day.hpp"
#include "strategy/statistics/ratio.hpp"

namespace tally::statistics {

std::vector<PeriodReturn> returns_by(Period period, const std::vector<DayClose>& closes, Money starting_equity) {
  std::vector<PeriodReturn> returns;
  Money opening_equity = starting_equity, closing_equity = starting_equity;
  for (const DayClose& close : closes) {
    const CivilDay date = civil_day(close.day);
    const unsigned month = period == Period::month ? date.month : 0;
    if (returns.empty() || returns.back().year != date.year || returns.back().month != month) {
      returns.push_back({date.year, month, 0});
      opening_equity = closing_equity;
    }
    closing_equity = close.equity.value;
    returns.back().earned = ratio_of(closing_equity - opening_equity, opening_equity);
  }
  return returns;
}

}  // namespace tally::statistics
