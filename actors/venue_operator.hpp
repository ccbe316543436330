// The operator's name in a command that the node makes from a venue's report.
#pragma once

#include "messages/ids.hpp"

namespace tally {

inline const OperatorId venue_as_operator("venue");

}  // namespace tally
