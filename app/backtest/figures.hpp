// What a backtest came to, as numbers with names: the record of its equity (docs/reference/statistics.md), how it used its money, and its
// trades (docs/reference/backtest-reference.md). Floating point, for people and comparisons; no amount is made of them.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "strategy/statistics/sum.hpp"
#include "app/backtest/round_trips.hpp"
#include "files/statistics/figure_text.hpp"

namespace tally::backtest {

// The nearest number.
inline double number_of(Money value) { return static_cast<double>(static_cast<long double>(value.units()) / 1e18L); }
inline double number_of(Price value) { return static_cast<double>(value.units()) / 1e9; }

// Round trips, each net of its fees.
class TradeMeter {
 public:
  void add(const RoundTrip& trip);

  std::uint64_t trades = 0;
  std::uint64_t winning = 0;
  std::uint64_t losing = 0;
  double gains = 0;   // sum of what winners made
  double losses = 0;  // sum of what losers lost, above zero
  double best = 0;
  double worst = 0;
  std::uint64_t losing_streak = 0;  // most losers in a row
  double held_s = 0;                // sum of the times that trips took
  double best_moments = 0;          // sums of what trips had made at their best and worst moments, before fees
  double worst_moments = 0;

 private:
  std::uint64_t streak_ = 0;
};

// What was held, as shares of equity: the worth of all positions, long or short, by equity.
class ExposureMeter {
 public:
  void add(Money held, Money equity);  // nothing where equity is not above zero
  double mean() const { return sum_.value() / static_cast<double>(count_); }  // NaN of nothing
  double largest() const { return largest_; }

 private:
  statistics::Sum sum_;
  std::uint64_t count_ = 0;
  double largest_ = 0;
};

// What a run did with its money, beside what the market did.
struct Conduct {
  static constexpr double none = std::numeric_limits<double>::quiet_NaN();
  double earned = none;        // last equity / first - 1
  double buy_and_hold = none;  // the same of the products themselves
  double time_in_market = none;
  double mean_exposure = none;
  double largest_exposure = none;
  double fees = 0;
  double spread = 0;    // none where a fill's costs are not known
  double slippage = 0;
};

struct FromTo {
  Price first;
  Price last;
};
// What equal parts of the money had earned in these products, bought at the first price and held to the last, without costs. NaN
// of nothing, and where a first price is not above zero.
double buy_and_hold(std::span<const FromTo> products);

// All figures of a run: of equity where it has any, of conduct, trades, and of the tails of daily returns. Ratios of nothing are
// NaN.
std::vector<Figure> figures_of(const std::optional<EquityReport>& equity, const Conduct& conduct, const TradeMeter& trades);

// Of trades alone.
std::vector<Figure> figures_of(const TradeMeter& meter);

// Of a named figure that is a number; NaN where there is none of that name.
double figure_named(const std::vector<Figure>& figures, const std::string& name);

// The name again, where a run can be judged by it: one of the names of that list whose value is a number. Throws
// std::invalid_argument, with all of them.
std::string check_statistic(const std::string& name);

}  // namespace tally::backtest
