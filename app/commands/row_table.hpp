// Builds a text table from a query's rows and a list of column definitions.
#pragma once

#include <boost/json.hpp>
#include <functional>
#include <iostream>

#include "app/commands/command_line.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"

namespace tally {

template <class Row>
struct ListColumn {
  // `value` is a member of the row, or a function of it.
  template <class Value>
  ListColumn(Column heading, Value value)
      : column(std::move(heading)), cell([value](const Row& row) { return cell_text(std::invoke(value, row)); }) {}

  Column column;
  std::function<std::string(const Row&)> cell;

 private:
  template <class T>
  static std::string cell_text(const T& value) {
    if constexpr (std::same_as<T, std::string>)
      return value;
    else if constexpr (std::same_as<T, Time>)
      return iso_time(value);
    else if constexpr (std::is_enum_v<T>)
      return std::string(shape::enumerator_name(value));
    else if constexpr (std::is_integral_v<T>)
      return std::to_string(value);
    else
      return std::string(value.text());
  }
};
template <class Row>
using ListColumns = std::vector<ListColumn<Row>>;

template <class Row>
Table row_table(const std::vector<Row>& rows, const ListColumns<Row>& columns) {
  std::vector<Column> headings;
  for (const ListColumn<Row>& one : columns) headings.push_back(one.column);
  Table table(std::move(headings));
  for (const Row& row : rows) {
    std::vector<std::string> cells;
    for (const ListColumn<Row>& one : columns) cells.push_back(one.cell(row));
    table.row(std::move(cells));
  }
  return table;
}

// Prints the table, or with --json an array of the rows with all their fields.
template <class Row>
void print_rows(const CommandLine& line, const std::vector<Row>& rows, const ListColumns<Row>& columns) {
  if (line.json) return print_json(state_json(rows));
  row_table(rows, columns).print(std::cout, on_terminal());
}

}  // namespace tally
