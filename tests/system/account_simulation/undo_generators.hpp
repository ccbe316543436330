// Random steps of the accounting simulation that correct the books. They check that undoing a mistaken booking restores every
// investor's figures.
#pragma once

#include "tests/system/account_simulation/accounting_world.hpp"

namespace tally::account_simulation {

std::vector<AccountingGenerator> undo_generators();

// A second operator approves the newest reversal, if it waits for one.
void approve_reversal(AccountingWorld& world);

}  // namespace tally::account_simulation
