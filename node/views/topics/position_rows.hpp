// Derives PositionUpdated events, which are not stored in the journal, from fill allocations, internal crosses, assigned
// reconciliation breaks and busted trades.
#pragma once

#include <vector>

#include "messages/message.hpp"

namespace tally {

// Returns the updates in the order of the message's rows. Empty if the message changes no subscription's position.
std::vector<PositionUpdated> positions_in(const Message& message);

}  // namespace tally
