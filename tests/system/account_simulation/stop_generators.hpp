// Fault histories with protective stops. In most of them, the broker rejects stops outside a band around the price.
#pragma once

#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {

// Their weight is zero, so only stop_scenario_of() uses them.
std::vector<Generator> stop_generators();
Scenario stop_scenario_of(std::uint64_t seed);

// Call after all faults have ended. Checks that every crossed stop exits, and that every other stop rests if it can. Then moves
// the prices towards the distant stops or through them, and checks again.
void finish_stops(World& world);

}  // namespace tally::account_simulation
