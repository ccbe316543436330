// A text of several lines, shortened to one. The output of a failed strategy program ends with the cause and its place.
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
