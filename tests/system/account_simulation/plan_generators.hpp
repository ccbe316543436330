// Random steps about investment plans for the account simulation, and the scenarios that mix them into its fault-injection
// histories (World) and accounting histories (AccountingWorld).
//
// These generators have a weight of zero, so no other scenario draws them.
#pragma once

#include "tests/system/account_simulation/accounting_world.hpp"
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {

std::vector<Generator> plan_generators();
std::vector<AccountingGenerator> accounting_plan_generators();

Scenario plan_scenario_of(std::uint64_t seed);
Scenario accounting_plan_scenario_of(std::uint64_t seed);
// One of the two by turns, with held parts and with changes of source.
Scenario moving_scenario_of(std::uint64_t seed);
// The first of the two, in which the broker often changes its minimum commission.
Scenario commission_scenario_of(std::uint64_t seed);

// An accounting history whose plans reinvest income and collect fees, and whose members import fractions of a lot.
Scenario saving_scenario_of(std::uint64_t seed);

// Removes every obstacle to trading, such as a halt, and checks that all deposits, resizes, rebalances and exits complete.
void finish_plans(World& world);
void finish_plans(AccountingWorld& world);

// Rebalances a plan while nothing else happens, and checks the result (weight_checks.cpp). Returns the investors whose weights
// could be checked.
std::vector<InvestorId> check_undisturbed_rebalance(AccountingWorld& world, PlanId plan);
// Withdraws a percentage of such an investor's equity, and checks the sales and the weights.
void check_undisturbed_payout(AccountingWorld& world, InvestorId investor, std::int64_t percent);

}  // namespace tally::account_simulation
