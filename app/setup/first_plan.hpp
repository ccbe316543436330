// The plan `main` of a new account, which copies the first investor's subscriptions.
#pragma once

#include "app/commands/command_line.hpp"
#include "messages/ids.hpp"

namespace tally {

// Returns the sentences for the summary. Empty if the subscriptions make no valid plan, for example without capital.
std::string record_first_plan(const CommandLine& line, InvestorId investor, bool follows);

}  // namespace tally
