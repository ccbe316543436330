// Guard against profile changes that would invalidate the books. A product's definition is protected while it has a position or
// an open order. The account currency is fixed after the first deposit.
#pragma once

#include <vector>

#include "node/storage/starting_point.hpp"

namespace tally {

// Throws ProfileError if `wanted`, the profile's complete account configuration,
//   - changes the currency after a deposit,
//   - removes a product, or changes its multiplier or contract terms, while it has a position or an open order,
//   - changes the currency of a product that has a subscription, or
//   - changes a lot size so that a position or an open order would leave a remainder that no order can close.
void refuse_change_of_what_is_held(const Journal& journal, Symbol account, const StartingPoint& point,
                                   const std::vector<Message>& wanted);

}  // namespace tally
