// The operator's choice of who covers a shortfall, as a question and as changes of the profile.
#pragma once

#include "app/commands/command_line.hpp"

namespace tally {

void set_guarantor(const CommandLine& line, const std::optional<std::string>& investor);
void set_shared_shortfall(const CommandLine& line, bool is_shared);

// Call it after a command has set terms for these sources. If the choice is missing and matters, a person is asked. A script
// gets the commands in the result instead.
void ask_who_covers(const CommandLine& line, const std::vector<SignalSourceId>& sources = {});

}  // namespace tally
