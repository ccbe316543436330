// Shell completion for commands, options and fixed option values. Other arguments complete as file names.
#pragma once

#include "app/commands/parser/command_text.hpp"

namespace tally {

// Each function returns a complete script.
std::string bash_completion(const CommandText& program);
std::string zsh_completion(const CommandText& program);
std::string fish_completion(const CommandText& program);

}  // namespace tally
