// The position breaks and the exits that they hold back, each with the command that assigns the break.
#pragma once

#include "node/operations/account_condition.hpp"

namespace tally {

// Removes the held exits from `condition`'s failed ones, so that no remedy advises a second sale by hand.
void add_drift_problems(ShardReading& reading, Symbol account, Time now, AccountCondition& condition);

}  // namespace tally
