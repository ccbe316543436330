// The named statistics of a backtest: those of its equity curve (docs/reference/statistics.md), its exposure and costs, and its
// trades (docs/reference/backtest-reference.md). They use floating point, so they serve display and ranking but never accounting.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "app/backtest/results/round_trips.hpp"
#include "files/statistics/figure_text.hpp"
#include "strategy/statistics/ratio.hpp"
#include "strategy/statistics/sum.hpp"
#include "strategy/statistics/trade_totals.hpp"

namespace tally::backtest {

// Converts to the nearest double.
inline double number_of(Money value) { return static_cast<double>(statistics::as_long_double(value.units()) / 1e18L); }
inline double number_of(Price value) { return static_cast<double>(value.units()) / 1e9; }

// Running totals of round trips, net of fees.
class TradeMeter : public statistics::TradeTotals {
 public:
  void add(const RoundTrip& trip);

  double best = 0;
  double worst = 0;
  std::uint64_t losing_streak = 0;  // most consecutive losing trades
  double held_s = 0;                // total holding time
  double best_moments = 0;          // total MFE, before fees
  double worst_moments = 0;         // total MAE, before fees

 private:
  std::uint64_t streak_ = 0;
};

// Gross exposure (the market value of all long and short positions) as a fraction of equity.
class ExposureMeter {
 public:
  void add(Money gross_exposure, Money equity);  // ignores a sample whose equity is not positive
  double mean() const { return sum_.value() / static_cast<double>(count_); }  // NaN without samples
  double largest() const { return largest_; }

 private:
  statistics::Sum sum_;
  std::uint64_t count_ = 0;
  double largest_ = 0;
};

// A run's return, benchmark return, exposure and trading costs. An unknown value is NaN.
struct Conduct {
  static constexpr double none = std::numeric_limits<double>::quiet_NaN();
  double earned = none;        // final equity / initial equity - 1
  double buy_and_hold = none;  // the benchmark's return
  double time_in_market = none;
  double mean_exposure = none;
  double largest_exposure = none;
  double fees = 0;
  double spread = 0;  // NaN if the cost of any fill is unknown
  double slippage = 0;
  std::optional<EquityReport> ruin{};  // the equity curve, if it reached zero; only its drawdowns and total return are defined
  double buy_and_hold_cash_dividends = none;  // comparable to a strategy that never sells, which reinvests nothing
  std::optional<statistics::Performance> benchmark{};
};

// How much a run measures. Each level includes the one before.
enum class Detail : std::uint8_t {
  sweep_row,   // no exposure and no quantiles of the daily returns
  statistics,  // all statistics
  report,      // also the curves, markers and largest trades of a report
};

// All statistics of a run. Those of the equity curve are omitted if there is no equity report. A ratio of 0/0 is NaN.
std::vector<Figure> figures_of(const std::optional<EquityReport>& equity, const Conduct& conduct, const TradeMeter& trades,
                               Detail detail = Detail::statistics);

// The trade statistics only.
std::vector<Figure> figures_of(const TradeMeter& meter);
bool is_trade_figure(std::string_view name);

// The value of a numeric statistic, or NaN if there is none with that name.
double figure_named(const std::vector<Figure>& figures, const std::string& name);

bool benchmark_has_dividends(const std::vector<Figure>& figures);

// Returns the key of a numeric statistic, given its key or an alias. Otherwise throws std::invalid_argument, which lists the
// keys.
std::string check_statistic(const std::string& name);

// Whether a lower value is better. Drawdowns and losses are negative numbers, so for them a higher value is better.
bool is_minimized(const std::string& statistic);

// The value by which a run is ranked. NaN if its equity reached zero.
double ranking_value(const std::vector<Figure>& figures, const std::string& statistic);

// Whether `value` ranks strictly ahead of `other`. NaN ranks last.
bool is_better(const std::string& statistic, double value, double other);

}  // namespace tally::backtest
