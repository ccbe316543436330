// The invariant that a mistake and its undo leave everybody as they were.
#pragma once

#include "tests/system/account_simulation/accounting_world.hpp"

namespace tally::account_simulation {

std::vector<AccountingGenerator> undo_generators();

// A second operator approves the newest reversal, if it waits for one.
void approve_reversal(AccountingWorld& world);

}  // namespace tally::account_simulation
