// PositionUpdated is recorded nowhere: it is a row of what was split, crossed, assigned or busted, and is read out of it here.
#pragma once

#include <vector>

#include "messages/message.hpp"

namespace tally {

// In the order of the rows; empty where the message moves no subscription's position.
std::vector<PositionUpdated> positions_in(const Message& message);

}  // namespace tally
