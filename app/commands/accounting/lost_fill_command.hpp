// The command `tally drift assign`, which shows the proposed owners of a restored account's lost fills, and books them.
#pragma once

#include "app/commands/command_line.hpp"
#include "node/operations/restore_steps.hpp"

namespace tally {

void add_lost_fill_command(Command drift, CommandLine& line);

void print_restore_steps(const CommandLine& line, const std::vector<RestoreStep>& steps);

// Reconciles if a missing payment could not be noticed otherwise.
void compare_restored_cash(const CommandLine& line, NodeAccess& node);

void add_allow_difference(Command command, bool& allowed);
// Throws CommandFailed if there is a doubt, unless a user at a terminal accepts it.
void settle_missing_payment(const std::string& doubt);

}  // namespace tally
