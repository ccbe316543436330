// The prices that a large held plan does not record (docs/internals/decisions/strategies.md).
#pragma once

#include "actors/host/backtest/engine.hpp"

namespace tally::backtest {

// The risk authority gets prices only on the last day of each month and at the end, because statements of the journal need
// those. It therefore misses the equity peaks in between.
WithheldPrices withheld_daily_prices();

}  // namespace tally::backtest
