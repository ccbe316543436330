// Status problems for position drifts (reconciliation breaks) and the exits they block, each with a command that resolves it.
#pragma once

#include "node/operations/account_condition.hpp"

namespace tally {

// Also removes the blocked exits from `condition.failed_exits`, so that no remedy advises a second, manual sale.
void add_drift_problems(ShardReading& reading, Symbol account, Time now, AccountCondition& condition);

}  // namespace tally
