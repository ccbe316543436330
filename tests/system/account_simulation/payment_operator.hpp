// A simulated operator who follows the remedy (the printed instructions) of each open task literally, in any order.
//
// The operator decides each condition from the broker's statement, and runs the command as it is printed. A sentence that the
// operator does not know fails the history, and so does a denial that offers no way forward.
#pragma once

#include "tests/system/account_simulation/payment_world.hpp"

namespace tally::account_simulation {

// Follows up to `remedies_max` remedies, and reads the tasks again after each. Stops early if no task can be acted on yet.
void work_on_tasks(PaymentWorld& world, std::int64_t remedies_max);

// Runs a `tally` command about `subject`. If the account suspects a duplicate, the operator answers truthfully.
void run_command_line(PaymentWorld& world, const std::string& line, Movement* subject);

}  // namespace tally::account_simulation
