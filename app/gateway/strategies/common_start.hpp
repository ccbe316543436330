// The common start time for backtests that compare versions of a strategy. Without it, the version with the shorter warm-up would
// trade for longer.
#pragma once

#include "app/gateway/strategies/strategy_backtest.hpp"

namespace tally {

// The first time from `scope.from` on at which every version has warmed up. A version that never does is ignored, because its
// backtest reports that. Throws TryAgain if the bars take too long to load.
std::optional<Time> common_start(const ConfigSnapshot& config, const DataDirectory& data, const BacktestScope& scope,
                                 std::initializer_list<const CompiledDraft*> versions);

}  // namespace tally
