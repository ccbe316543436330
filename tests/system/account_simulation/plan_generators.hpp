// Plan histories, which add steps about investment plans to fault histories and accounting histories.
//
// These generators have no weight, so no other history draws them.
#pragma once

#include "tests/system/account_simulation/accounting_world.hpp"
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {

std::vector<Generator> plan_generators();
std::vector<AccountingGenerator> accounting_plan_generators();

Scenario plan_scenario_of(std::uint64_t seed);
Scenario accounting_plan_scenario_of(std::uint64_t seed);

// Removes every obstacle, and checks that everything ends.
void finish_plans(World& world);
void finish_plans(AccountingWorld& world);

// Rebalances a plan while nothing else happens, and checks the result (rebalance_checks.cpp).
void check_undisturbed_rebalance(AccountingWorld& world, PlanId plan);

}  // namespace tally::account_simulation
