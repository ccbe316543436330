// The action that an operator should take for each problem of the status.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/core/phrase.hpp"

namespace tally {

// Returns the default remedy for a problem code. It is empty if the health check supplies its own.
Phrase remedy_for(std::string_view code, std::string_view subject);

// The command-line options that the operator needs to run a suggested command. Empty ones are omitted.
struct RemedyOptions {
  std::string data{};
  std::string account{};
  std::string by{};
  bool can_confirm = true;  // otherwise a command that would ask for confirmation gets --yes
};

// Adds the options to each `tally ...` in the text.
std::string with_options(std::string text, const RemedyOptions& options);
// Like with_options(), but omits --data if the commands must run on a particular node.
std::string completed_remedy(std::string_view code, std::string remedy, RemedyOptions options);
// Adds the reporting node's data directory if the commands must run on that node.
std::string with_own_directory(std::string_view code, std::string remedy, const std::string& data);

// Returns the alternative commands in a remedy that fix its problem. It omits read-only commands, and those that need a manual
// step or more information.
std::vector<std::string> remedy_commands(std::string_view remedy);

}  // namespace tally
