// A count with its noun in the singular or plural, for output that people read.
#pragma once

#include <string>

namespace tally {

// "1 bar", "2 bars". `plural` is needed only if it is not `singular` with an "s".
template <class Count>
std::string noun_count(Count count, const std::string& singular, const std::string& plural = {}) {
  return std::to_string(count) + ' ' + (count == 1 ? singular : plural.empty() ? singular + 's' : plural);
}

}  // namespace tally
