// `tally backtest`.
#pragma once

#include "app/backtest/config/default_config.hpp"
#include "app/commands/command_line.hpp"

namespace tally {

void add_backtest_command(Command app, CommandLine& line);

// The options for facts, slots, costs and products, which a rehearsal shares.
void add_market_settings(Command command, backtest::DefaultSettings& settings);

}  // namespace tally
