// A payout takes over other holders' fractions to complete a lot, and may then not need its sale. If the signal does not want
// that lot, it is sold anyway.
#pragma once

#include "actors/subscription/wishes.hpp"

namespace tally::wishes {

// It does not count as a retry, because the payout usually sells the lot first.
inline constexpr const char* pooled_lot_deadline = "pooled-lot";

void watch_pooled_lot(const State& state, const PositionsConverted& event, const Moment& moment, Outlet& out);
void sell_pooled_lot(const State& state, const Moment& moment, Outlet& out);

}  // namespace tally::wishes
