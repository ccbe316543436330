// A double as the shortest text that reads back as the same double, without an exponent where people would not write one.
#pragma once

#include <string>

namespace tally::indicators {

// In place of what `text` said; its memory is used again.
void write_number(double number, std::string& text);

inline std::string number_text(double number) {
  std::string text;
  write_number(number, text);
  return text;
}

}  // namespace tally::indicators
