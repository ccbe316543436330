// One cell of CSV as RFC 4180 has it.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace tally {

inline void append_csv_cell(std::string& line, std::string_view cell) {
  if (std::ranges::none_of(cell, [](char c) { return c == ',' || c == '"' || c == '\r' || c == '\n'; })) return void(line += cell);
  line += '"';
  for (const char c : cell) line.append(c == '"' ? 2 : 1, c);
  line += '"';
}

inline std::string csv_cell(const std::string& cell) {
  std::string text;
  append_csv_cell(text, cell);
  return text;
}

}  // namespace tally
