#include "files/shortest_text.hpp"

#include <charconv>
#include <cmath>

namespace tally {

std::string shortest_text(double value) {
  if (value == 0) return "0.0";
  if (std::isnan(value)) return "nan";  // whatever its sign
  const bool plain = std::abs(value) >= 1e-4 && std::abs(value) < 1e16;
  const auto format = plain ? std::chars_format::fixed : std::chars_format::scientific;
  char buffer[40];
  std::string text(buffer, std::to_chars(buffer, buffer + sizeof buffer, value, format).ptr);
  if (plain && text.find('.') == std::string::npos) text += ".0";
  return text;
}

}  // namespace tally
