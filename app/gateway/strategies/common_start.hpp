// The start of a fair comparison. A version with a shorter warm-up would otherwise trade for longer than the other.
#pragma once

#include "app/gateway/strategies/strategy_backtest.hpp"

namespace tally {

// The first time from `scope.from` on at which every version has warmed up. A version that never does is ignored, because its
// backtest reports that. Throws TryAgain if the bars take too long to load.
std::optional<Time> common_start(const ConfigSnapshot& config, const DataDirectory& data, const BacktestScope& scope,
                                 std::initializer_list<const CompiledDraft*> versions);

}  // namespace tally
