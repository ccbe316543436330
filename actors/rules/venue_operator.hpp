// The operator name on commands that the node generates from a venue's reports.
#pragma once

#include "messages/ids.hpp"

namespace tally {

inline const OperatorId venue_as_operator("venue");

}  // namespace tally
