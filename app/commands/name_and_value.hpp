// What is typed as NAME=VALUE behind an option.
#pragma once

#include <string>
#include <utility>

#include "app/exit_code.hpp"

namespace tally {

// CommandFailed names the option where it is none.
inline std::pair<std::string, std::string> pair_of(const std::string& text, const char* option) {
  const auto equals = text.find('=');
  if (equals == 0 || equals == std::string::npos || equals + 1 == text.size())
    throw CommandFailed(exit_usage, std::string(option) + ": '" + text + "' must have the form NAME=VALUE");
  return {text.substr(0, equals), text.substr(equals + 1)};
}

}  // namespace tally
