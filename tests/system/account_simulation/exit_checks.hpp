// Checks that no exit repeats an unassigned trade, and that none waits for another subscription's order in doubt.
#pragma once

#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {

// Call between inputs, while no entity is stopped.
void check_exits(SimulatedNode& node, HistoryLog& log, Time now);

}  // namespace tally::account_simulation
