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

double downside_of(const std::vector<double>& returns) {
  Sum squares;
  for (const double r : returns) squares.add(value_if(r < 0, r * r));
  return std::sqrt(squares.value() / static_cast<double>(returns.size()));
}

void count_days(Performance& all, const std::vector<double>& returns) {
  Sum gains, losses;
  for (const double r : returns) {
    all.positive_days += r > 0;
    all.negative_days += r < 0;
    gains.add(value_if(r > 0, r));
    losses.add(value_if(!(r > 0), std::abs(r)));
  }
  all.zero_days = returns.size() - all.positive_days - all.negative_days;
  all.win_rate = ratio(static_cast<double>(all.positive_days), static_cast<double>(all.positive_days + all.negative_days));
  all.profit_factor = ratio(gains.value(), losses.value());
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
  count_days(all, returns);
  all.mean = mean_of(returns);
  all.deviation = deviation_of(returns);
  all.downside = downside_of(returns);
  double excess_mean = all.mean, excess_downside = all.downside;
  if (risk_free_day != 0) {
    for (double& r : returns) r -= risk_free_day;
    excess_mean = mean_of(returns);
    excess_downside = downside_of(returns);
  }
  // A record that never moves has no Sharpe ratio, whatever the risk-free rate.
  all.sharpe = all.deviation > 0 ? excess_mean / all.deviation * std::sqrt(periods) : nothing;
  all.sortino = ratio(excess_mean, excess_downside) * std::sqrt(periods);
  all.annual_return = std::pow(ratio_of(last, terms.starting_equity), periods / days) - 1;
  all.annual_volatility = all.deviation * std::sqrt(periods);
  all.calmar = all.drawdown.depth < 0 ? all.annual_return / -all.drawdown.depth : nothing;
  return all;
}

}  // namespace tally::statistics
