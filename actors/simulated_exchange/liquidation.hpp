// The liquidation of a position by a simulated venue. The whole position is closed at once, at the costs of a market order, and
// is reported as a VenueFactReported. Halts, latency and participation do not apply. The host decides when to liquidate
// (host/backtest/solvency.hpp), because a venue sees only the bars that its orders wait for.
#pragma once

#include <optional>

#include "actors/simulated_exchange/bar_path.hpp"
#include "actors/simulated_exchange/state.hpp"

namespace tally {

// Liquidates at `point` on the bar's price path. `quotes` may be null. Returns nullopt if the account has no position in the
// product.
std::optional<VenueFactReported> liquidation_of(const SimulatedExchangeState& state, AccountId account, const BarObserved& bar,
                                                const BarQuoted* quotes, const matching::Point& point);
// Liquidates at the bar's close.
std::optional<VenueFactReported> liquidation_of(const SimulatedExchangeState& state, AccountId account, const BarObserved& bar,
                                                Time now);

}  // namespace tally
