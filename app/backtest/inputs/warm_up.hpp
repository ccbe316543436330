// The warm-up of a backtest's strategies on the bars before the run, and a check of whether there were enough.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/host/backtest/strategy_set.hpp"
#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// The bar series of each role (a strategy's placeholder for a product), in the order of the strategy's universe.
std::vector<std::uint32_t> series_of_roles(const Config& config, const StrategyChoice& choice);

// Builds a strategy's weekly or monthly bars as live trading does. Empty if the run's bars already have the strategy's base
// timeframe (its anchor).
BarCombiner bar_combiner(const Config& config, const StrategyVersionAdopted& version);

// Combines the bars of `chunks` that close by `start`, and appends the completed anchor bars to `bars`.
void combine_until(const BarCombiner& combine, std::span<const MarketChunk> chunks, Time start, std::vector<AnchorBar>& bars);

// Passes the bars of `chunks` that close by `start` to a strategy that has just adopted its version.
void warm_up_strategy(Strategy& strategy, const std::vector<std::uint32_t>& series_of_role, std::span<const MarketChunk> chunks,
                      Time start);

// Finds the first bar at which all rules of a strategy have a value. It evaluates the rules only until then.
class WarmUpCheck {
 public:
  WarmUpCheck(strategy::ProgramPtr program, std::vector<std::uint32_t> series_of_role, BarCombiner combine);

  // Processes the next bars, in time order. `in_run` is false for bars before the run's start.
  void take(const MarketChunk& chunk, bool in_run);

  // Returns a warning if the warm-up never finished. With `expects_history`, it also warns if it finished after the run's first
  // bar.
  std::optional<std::string> warning(bool expects_history) const;

 private:
  bool evaluate_rules();

  strategy::ProgramPtr program_;
  std::vector<std::uint32_t> series_of_role_;
  BarCombiner combine_;
  std::optional<strategy::Memory> memory_;  // unset for an external program, whose warm-up is its lookback
  std::uint64_t bars_before_ = 0;           // time steps before the run
  std::uint64_t cold_bars_ = 0;             // time steps of the run at which a rule had no value
  std::optional<Time> ready_at_;
};

}  // namespace tally::backtest
