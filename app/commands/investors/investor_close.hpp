// `tally investor close`, `write-off` and `release-reserve`.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void add_investor_close_command(Command group, CommandLine& line);

// Says what happens to the fractions of a lot that a withdrawal of `amount`, or else a closing, needs. Returns false if there are
// none.
bool print_fraction_notice(const CommandLine& line, InvestorId investor, std::optional<Money> amount = {});

}  // namespace tally
