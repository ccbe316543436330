// The positions that earn income when the broker lends out the account's shares.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// One holder for each investor. The weight is their part of the account's net long positions, at market value in the account's
// currency. If `product` is given, only that one counts, and each subscription is a holder.
std::vector<FactHolder> lent_values(const TreasuryState& books, ProductId product);

}  // namespace tally
