// The value of --columns: a mapping such as "close=Last,time=Date+Time", or the names of all columns in order.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "files/csv_text.hpp"
#include "files/tables/row_cells.hpp"

namespace tally {

struct ColumnMapping {
  explicit ColumnMapping(const std::string& text) {
    RowCells parts;
    if (text.empty() || !parts.split(text)) return;
    for (const std::string_view part : parts) {
      const std::size_t equals = part.find('=');
      if (equals == std::string_view::npos)
        in_order.emplace_back(part);
      else
        by_name.emplace_back(part.substr(0, equals), part.substr(equals + 1));
    }
  }

  // Null if `name` is not mapped.
  const std::string* of(std::string_view name) const {
    for (const auto& [standard, written] : by_name)
      if (standard == name) return &written;
    return nullptr;
  }

  std::vector<std::string> all_of(std::string_view name) const {
    std::vector<std::string> values;
    for (const auto& [standard, written] : by_name)
      if (standard == name) values.push_back(written);
    return values;
  }

  std::vector<std::pair<std::string, std::string>> by_name;
  std::vector<std::string> in_order;
};

// Appends the entry NAME=VALUE to the text of a mapping.
inline void add_to_mapping(std::string& mapping, const std::string& name, const std::string& value) {
  if (!mapping.empty()) mapping += ',';
  append_csv_cell(mapping, name + '=' + value);
}

}  // namespace tally
