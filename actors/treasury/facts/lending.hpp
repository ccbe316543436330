// The positions that earn income when the broker lends out the account's shares.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// Returns one holder per investor, weighted by their part of the account's net long positions at market value in the account's
// currency. If `product` is given, only that product counts, and there is one holder per subscription.
std::vector<FactHolder> lent_values(const TreasuryState& books, ProductId product);

}  // namespace tally
