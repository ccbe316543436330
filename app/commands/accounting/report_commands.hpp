// `tally returns` and `tally gains`.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

inline constexpr const char* any_period_help = "A month, quarter, year or range: 2026-03, 2026-Q1, 2026, FIRST..LAST or all";

void add_returns_command(Command app, CommandLine& line);
void add_gains_command(Command app, CommandLine& line);

}  // namespace tally
