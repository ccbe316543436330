// Checks for a price jump that may be an unbooked stock split. Fees are not charged until the jump is explained.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// A sentinel for BrokerDoubt::request, which normally names the reconciliation that can rule out a split. It is used if longs and
// shorts netted to zero during the jump, because the broker's position is then zero with or without a split.
inline constexpr std::uint64_t needs_operator_confirmation = UINT64_MAX;

// Whether the product's price recently jumped as in a split, and neither a booked split nor an operator has explained it. A clean
// reconciliation is no proof, because a venue that only sums its trades does not know about splits. Defined in valuation.cpp.
bool may_have_split(const TreasuryState& state, ProductId product, Time now);

bool has_held_since(const TreasuryState& state, InvestorIndex investor, ProductId product, Time at);

}  // namespace tally
