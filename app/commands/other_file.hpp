// A guard that keeps a command from overwriting one of its own input files.
#pragma once

#include <filesystem>
#include <string>

#include "app/exit_code.hpp"

namespace tally {

// Throws CommandFailed (usage) if `written`, the value of `option`, is the same file as `read`. An empty `written` means stdout.
inline void require_other_file(const char* option, const std::string& written, const std::string& read) {
  std::error_code ignored;
  if (written.empty() || read.empty() || !std::filesystem::equivalent(written, read, ignored)) return;
  throw CommandFailed(exit_usage, std::string(option) + ": " + written +
                                      " is also an input of this command and would be overwritten. Specify another file.");
}

}  // namespace tally
