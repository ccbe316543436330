// Parses an option's value of the form NAME=VALUE.
#pragma once

#include <string>
#include <utility>

#include "app/exit_code.hpp"

namespace tally {

// Throws CommandFailed, with the name of `option`, if the text has another form.
inline std::pair<std::string, std::string> pair_of(const std::string& text, const char* option) {
  const auto equals = text.find('=');
  if (equals == 0 || equals == std::string::npos || equals + 1 == text.size())
    throw CommandFailed(exit_usage, std::string(option) + ": '" + text + "' must have the form NAME=VALUE");
  return {text.substr(0, equals), text.substr(equals + 1)};
}

}  // namespace tally
