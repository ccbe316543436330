// The confirmation of a command that cannot be undone.
#pragma once

#include <iostream>

#include "app/exit_code.hpp"
#include "app/terminal_user.hpp"

namespace tally {

// `action` is a verb phrase, such as "book these balances". Throws CommandFailed unless the user types yes.
inline void require_typed_yes(const std::string& action) {
  if (!can_prompt())
    throw CommandFailed(exit_usage, "cannot ask for confirmation: stdin is not a terminal. Pass --yes to " + action + '.');
  std::cerr << "Type yes to " << action << ": ";
  std::string answer;
  if (!std::getline(std::cin, answer) || answer != "yes") throw CommandFailed(exit_failed, "not confirmed. Nothing was changed.");
}

inline bool answers_yes(const std::string& question) {
  std::cerr << question << " [y/N] ";
  std::string answer;
  return std::getline(std::cin, answer) && (answer == "y" || answer == "Y" || answer == "yes");
}

}  // namespace tally
