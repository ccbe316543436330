#include "strategy/statistics/performance.hpp"

#include <bit>
#include <cmath>
#include <limits>

#include "strategy/statistics/ratio.hpp"
#include "strategy/statistics/sum.hpp"
#include "messages/assert.hpp"

namespace tally::statistics {
namespace {

constexpr double nothing = std::numeric_limits<double>::quiet_NaN();
constexpr double infinite = std::numeric_limits<double>::infinity();

// Divides by something that cannot be negative: by zero, what is above it is infinite and zero is nothing.
double ratio(double above, double below) {
  if (below != 0) return above / below;
  return above > 0 ? infinite : above < 0 ? -infinite : nothing;
}

// The value, or zero. A branch on the sign of a return would be mispredicted every other day.
double value_if(bool condition, double value) {
  return std::bit_cast<double>(std::bit_cast<std::uint64_t>(value) & -std::uint64_t{condition});
}

// Everything that one pass over the returns yields.
void sum_days(Performance& all, const std::vector<double>& returns) {
  CompensatedSum<DoublePair> gains_and_losses, total_and_downside;
  std::uint64_t positive = 0, negative = 0;
  for (const double r : returns) {
    positive += r > 0;
    negative += r < 0;
    gains_and_losses.add(DoublePair{value_if(r > 0, r), value_if(!(r > 0), std::abs(r))});
    total_and_downside.add(DoublePair{r, value_if(r < 0, r * r)});
  }
  all.positive_days = positive;
  all.negative_days = negative;
  all.mean = total_and_downside.value()[0] / static_cast<double>(returns.size());
  all.downside = std::sqrt(total_and_downside.value()[1] / static_cast<double>(returns.size()));
  all.zero_days = returns.size() - all.positive_days - all.negative_days;
  all.win_rate = ratio(static_cast<double>(all.positive_days), static_cast<double>(all.positive_days + all.negative_days));
  all.profit_factor = ratio(gains_and_losses.value()[0], gains_and_losses.value()[1]);
}

}  // namespace

[[gnu::flatten]] Performance performance_of(const std::vector<DayClose>& closes, const PerformanceTerms& terms) {
  TALLY_ASSERT(!closes.empty());
  const double periods = terms.periods_per_year;
  const double days = static_cast<double>(closes.size());
  const double risk_free_day = std::pow(1 + terms.risk_free, 1 / periods) - 1;
  const Money last = closes.back().equity.value;

  Performance all;
  std::vector<double> returns;
  returns.reserve(closes.size());
  DrawdownMeter meter(terms.starting_equity);
  for (const DayClose& close : closes) {
    returns.push_back(close.daily_return);
    meter.observe(close.equity.value, close.day);
  }
  all.days = closes.size();
  all.total_return = ratio_of(last - terms.starting_equity, terms.starting_equity);
  all.drawdown = meter.deepest();
  sum_days(all, returns);
  all.deviation = deviation_of(returns, all.mean);
  Performance excess = all;
  if (risk_free_day != 0) {
    for (double& r : returns) r -= risk_free_day;
    sum_days(excess, returns);
  }
  // A record that never moves has no Sharpe ratio, whatever the risk-free rate.
  all.sharpe = all.deviation > 0 ? excess.mean / all.deviation * std::sqrt(periods) : nothing;
  all.sortino = ratio(excess.mean, excess.downside) * std::sqrt(periods);
  all.annual_return = std::pow(ratio_of(last, terms.starting_equity), periods / days) - 1;
  all.annual_volatility = all.deviation * std::sqrt(periods);
  all.calmar = all.drawdown.depth < 0 ? all.annual_return / -all.drawdown.depth : nothing;
  return all;
}

}  // namespace tally::statistics
