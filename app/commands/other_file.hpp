// A guard that keeps a command from overwriting one of its own input files.
#pragma once

#include <filesystem>
#include <string>

#include "app/exit_code.hpp"

namespace tally {

// Throws CommandFailed (usage) if `output`, the value of `option`, is the same file as `input`. An empty `output` means stdout.
inline void require_other_file(const char* option, const std::string& output, const std::string& input) {
  std::error_code ignored;
  if (output.empty() || input.empty() || !std::filesystem::equivalent(output, input, ignored)) return;
  throw CommandFailed(exit_usage, std::string(option) + ": " + output +
                                      " is also an input of this command and would be overwritten. Specify another file.");
}

}  // namespace tally
