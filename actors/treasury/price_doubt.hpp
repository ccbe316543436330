// The doubt about a price that fees must wait for.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// Whether the product's price recently jumped as in a split, and neither a booked split nor an operator has explained it. A clean
// reconciliation does not, because a venue that only adds up its trades knows of no split. Defined in valuation.cpp.
bool may_have_split(const TreasuryState& state, ProductId product, Time now);

}  // namespace tally
