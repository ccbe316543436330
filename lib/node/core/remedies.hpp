// The action that an operator should take for each problem of the status.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tally {

// The remedy of the code's row. Empty if the check writes it.
std::string remedy_for(std::string_view code, std::string_view subject);

// The options that a reader needs in order to run a command. Empty ones are left out.
struct RemedyOptions {
  std::string data{};
  std::string account{};
  std::string by{};
  bool can_confirm = true;  // otherwise a command that would ask for confirmation gets --yes
};

// Adds the options to each `tally ...` in the text.
std::string with_options(std::string text, const RemedyOptions& options);
// The same for a remedy. Commands that run on a particular node do not get the reader's data directory.
std::string completed_remedy(std::string_view code, std::string remedy, RemedyOptions options);
// For a node that reports its own problem: adds its data directory if the commands have to run there.
std::string with_own_directory(std::string_view code, std::string remedy, const std::string& data);

// The commands of a remedy that end its problem, as alternatives. Those that only show something are left out, and so are those
// that need a step or a fact from outside.
std::vector<std::string> remedy_commands(std::string_view remedy);

}  // namespace tally
