// Checks of the entities' own states, which every kind of history runs after each input.
#pragma once

#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {

// Checks the invariants of each subscription, each investor and the transfers, and that all lists of pending transfers agree.
void check_entity_states(DeterministicHost& host, Symbol account);

}  // namespace tally::account_simulation
