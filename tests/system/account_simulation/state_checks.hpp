// Checks of the entities' own states, which every kind of history runs after each input.
#pragma once

#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {

// Checks each entity's invariants, as a running node does.
void check_entity_invariants(DeterministicHost& host);
// Checks that all lists of pending transfers agree. That requires each entity to have taken all its inputs.
void check_transfer_lists(DeterministicHost& host, Symbol account);

}  // namespace tally::account_simulation
