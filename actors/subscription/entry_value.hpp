// The value from which a position's stop distance is measured.
#pragma once

#include "actors/subscription/subscription.hpp"

namespace tally {

// Older rules measure from the cost basis, which includes the shares that a split adds.
constexpr bool measures_stops_from_trades(std::uint16_t rules) { return rules >= 10; }

// The position's signed value at its average entry price.
Money entry_value(const Subscription::State& state);

}  // namespace tally
