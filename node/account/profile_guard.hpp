// What a profile may not change: while something is held what it is measured by, and that it can be closed; once money came in,
// which money it is.
#pragma once

#include <vector>

#include "node/storage/starting_point.hpp"

namespace tally {

// Throws ProfileError where `wanted`, all that a profile says of the account, has
//   another currency, and money came in before
//   a product no longer, or with another multiplier, of which there is a position or an order that works
//   another lot, and a position, or an order that works, would leave a rest that no order could close
void refuse_change_of_what_is_held(const Journal& journal, Symbol account, const StartingPoint& point,
                                   const std::vector<Message>& wanted);

}  // namespace tally
