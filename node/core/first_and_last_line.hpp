// Shortens a multi-line text to one line. The last line is kept because a failed strategy program prints its error there.
#pragma once

#include <string>

namespace tally {

inline std::string first_and_last_line(std::string text) {
  text.erase(text.find_last_not_of("\n ") + 1);
  if (const std::size_t first = text.find('\n'); first != std::string::npos)
    text.replace(first, text.rfind('\n') + 1 - first, " ... ");
  return text;
}

}  // namespace tally
