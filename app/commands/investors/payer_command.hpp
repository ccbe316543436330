// `tally investor payer`, and the question about an unknown payer.
#pragma once

#include "app/commands/submit.hpp"
#include "node/client/payer_directory.hpp"

namespace tally {

// Repeats the question until the user names an investor or "none". Throws CommandFailed if they cancel.
PayerAnswer ask_about_payer(const CommandLine& line, const TableQuestion& question);

void add_investor_payer_command(Command group, CommandLine& line);

}  // namespace tally
