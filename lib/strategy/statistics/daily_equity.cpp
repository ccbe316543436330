#include "strategy/statistics/daily_equity.hpp"

#include "strategy/statistics/drawdown.hpp"
#include "strategy/statistics/ratio.hpp"
#include "messages/assert.hpp"

namespace tally::statistics {

void DailyEquity::add(std::int64_t day, const Written<Money>& equity) {
  TALLY_ASSERT(observed_.empty() || observed_.back().day <= day);
  if (observed_.size() == observed_.capacity()) observed_.reserve(4 * observed_.size() + 2);  // a sweep pays for it in each run
  if (observed_.empty() || observed_.back().day != day) observed_.emplace_back();
  Observation& last = observed_.back();
  last.equity = equity.value;
  last.day = day;
  last.decimals = equity.decimals;
}

std::vector<DayClose> DailyEquity::closes(Days days, Money starting_equity, bool with_drawdowns) const {
  std::vector<DayClose> all;
  if (observed_.empty()) return all;
  all.reserve(days == Days::observed ? observed_.size() : static_cast<std::size_t>(observed_.back().day - observed_[0].day + 1));
  Money before = starting_equity;
  DrawdownMeter meter(starting_equity);
  for (std::size_t i = 0; i < observed_.size(); ++i) {
    const Observation& seen = observed_[i];
    const std::int64_t until = days == Days::calendar && i + 1 < observed_.size() ? observed_[i + 1].day : seen.day + 1;
    for (std::int64_t day = seen.day; day < until; ++day) {
      DayClose& close = all.emplace_back();
      close.day = day;
      close.equity.value = seen.equity;
      close.equity.decimals = seen.decimals;
      close.observed = day == seen.day;
      if (seen.equity != before || before <= Money{}) close.daily_return = ratio_of(seen.equity - before, before);
      if (with_drawdowns) close.drawdown = meter.add(seen.equity, day);
      before = seen.equity;
    }
  }
  return all;
}

}  // namespace tally::statistics
