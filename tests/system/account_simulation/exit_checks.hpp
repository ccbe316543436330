// Simulation checks of exit orders. No exit may close again what an unassigned trade at the broker has already closed, and none
// may wait for another subscription's order whose status is unknown.
#pragma once

#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {

// Call between inputs, while no entity is stopped.
void check_exits(SimulatedNode& node, HistoryLog& log, Time now);

}  // namespace tally::account_simulation
