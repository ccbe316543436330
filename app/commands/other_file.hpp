// A file that a command writes is none of those that it reads: their only copy would be gone.
#pragma once

#include <filesystem>
#include <string>

#include "app/exit_code.hpp"

namespace tally {

// `option` names the one to write; an empty name is standard output. Throws CommandFailed (usage).
inline void require_other_file(const char* option, const std::string& written, const std::string& read) {
  std::error_code none;
  if (written.empty() || read.empty() || !std::filesystem::equivalent(written, read, none)) return;
  throw CommandFailed(exit_usage, std::string(option) + ": " + written +
                                      " is also an input of this command and would be overwritten. Specify another file.");
}

}  // namespace tally
