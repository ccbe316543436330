// `tally returns --monthly` and `tally returns --source`.
#pragma once

#include "app/commands/command_line.hpp"
#include "messages/ids.hpp"

namespace tally {

// Reports on the whole account if neither an investor nor a source is given.
void print_monthly_returns(const CommandLine& line, std::optional<InvestorId> investor, std::optional<SignalSourceId> source);

}  // namespace tally
