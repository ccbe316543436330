// Warnings about inputs that are valid, but probably not what the user meant.
#pragma once

#include "actors/host/backtest/strategy_set.hpp"
#include "app/backtest/config.hpp"

namespace tally::backtest {

class InputChecks {
 public:
  explicit InputChecks(const Config& config) : config_(config) {}

  void take(const MarketChunk& chunk);  // in time order
  std::vector<std::string> warnings() const;

 private:
  void check_spreads(const MarketChunk& chunk);
  void check_stamps(const MarketChunk& chunk);
  bool has_assumed_signal(Time at) const;

  const Config& config_;
  std::vector<Price> spreads_;  // by series
  std::optional<std::string> wide_spread_;

  // Only the two ends of a session tell a bar's open from the previous bar's close.
  std::optional<Time> last_close_;
  bool signals_at_session_open_ = false;
  bool signals_at_session_close_ = false;
};

}  // namespace tally::backtest
