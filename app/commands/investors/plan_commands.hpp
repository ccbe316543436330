// `tally plan`, and the commands of `tally investor` that invest by a plan.
#pragma once

#include "app/commands/submit.hpp"
#include "node/client/account_trial.hpp"

namespace tally {

void add_plan_commands(Command app, CommandLine& line);
void add_investing_commands(Command investor_group, CommandLine& line);

// Returns an in-memory copy of the account for previews. In a cluster, it first waits until this node has caught up with the
// leader.
AccountDryRun up_to_date_account_copy(const CommandLine& line);

// Prints the trades that wait for the end of the dry run, if there are any, and returns the preview as JSON. A person at a
// terminal must confirm them, unless `is_confirmed`.
boost::json::value confirm_waiting_trades(const CommandLine& line, bool is_confirmed);

inline constexpr const char* keep_cash_help = "Leave the deposit as free cash, instead of investing it by the investor's plan";

}  // namespace tally
