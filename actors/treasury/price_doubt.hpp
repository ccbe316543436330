// The doubt about a price that fees must wait for.
#pragma once

#include "actors/rule_changes.hpp"
#include "actors/treasury/state.hpp"

namespace tally {

// BrokerDoubt::request of a price jump at which longs and shorts cancelled out. A split leaves the broker's position at zero.
inline constexpr std::uint64_t no_request_settles = UINT64_MAX;

// Whether the product's price recently jumped as in a split, and neither a booked split nor an operator has explained it. A clean
// reconciliation does not, because a venue that only adds up its trades knows of no split. Defined in valuation.cpp.
bool may_have_split(const TreasuryState& state, ProductId product, Time now);

bool has_held_since(const TreasuryState& state, InvestorIndex investor, ProductId product, Time at);

}  // namespace tally
