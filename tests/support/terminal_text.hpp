// Finds text that only belongs in a terminal. It shares no code with the product's own filter.
#pragma once

#include <regex>
#include <string>

namespace tally {

// Returns the first command, flag, path, code or unreplaced id mark in `text`, or an empty string.
inline std::string terminal_text_in(const std::string& text) {
  static const std::regex pattern(
      R"(`|\btallyd? [a-z]|(^|\s)--[a-z]|(^|\s)[/~]\S|\bdocs/|\$\.|\b[A-Z]{2,}_[A-Z]{2,}|[\x01-\x03{}])");
  std::smatch found;
  return std::regex_search(text, found, pattern) ? text.substr(static_cast<std::size_t>(found.position())) : "";
}

}  // namespace tally
