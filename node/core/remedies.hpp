// The action that an operator should take for each problem of the status.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tally {

// Empty if the status has no problem with this code.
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

// The commands of a remedy that end its problem, as alternatives. Those that only show something are left out, and so are those
// that need a step or a fact from outside.
std::vector<std::string> remedy_commands(std::string_view remedy);

}  // namespace tally
