// The default investment plan (`main`) of a new account, which copies the first investor's subscriptions.
#pragma once

#include "app/commands/command_line.hpp"
#include "messages/ids.hpp"

namespace tally {

// Records the plan and returns text for the summary. If `investor_follows_plan` is set, the investor's new deposits are invested
// by the plan. Returns an empty string if the subscriptions make no valid plan, for example without capital.
std::string record_first_plan(const CommandLine& line, InvestorId investor, bool investor_follows_plan);

}  // namespace tally
