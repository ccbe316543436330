// Warnings about inputs that are valid, but probably not what the user meant.
#pragma once

#include "actors/host/backtest/strategy_set.hpp"
#include "app/backtest/config/config.hpp"

namespace tally::backtest {

class InputChecks {
 public:
  explicit InputChecks(const Config& config) : config_(config) {}

  void take(const MarketChunk& chunk);  // in time order
  std::vector<std::string> warnings() const;

 private:
  void check_prices(const MarketChunk& chunk);
  void warn_of_spread(const BarObserved& bar);
  void warn_of_lot(const BarObserved& bar);

  const Config& config_;
  // By series: the prices below which the default spread is wide, and above which the lot is large.
  std::vector<std::pair<Price, Price>> unremarkable_price_ranges_;
  std::optional<std::string> wide_spread_, large_lot_;
};

// The warnings that all runs of a sweep have in common.
std::vector<std::string> input_warnings(const Config& config, std::span<const MarketChunk> chunks);

}  // namespace tally::backtest
