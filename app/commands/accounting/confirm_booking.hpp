// The preview that an operator confirms in a terminal before a booking is recorded.
#pragma once

#include "app/commands/command_line.hpp"
#include "node/client/account_trial.hpp"

namespace tally {

// Whether the user can be prompted. False with --json or without a terminal.
bool can_confirm(const CommandLine& line);

// Prints the preview and reads the answer. Throws CommandFailed unless it is yes.
void confirm_booking(const BookingPreview& preview);

void print_dry_run(const BookingPreview& preview);

}  // namespace tally
