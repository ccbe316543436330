// The layout of a table file, detected from its first rows: the header's position, the columns, and the number and time formats.
//
// An ambiguity is an error only if it would change the values that are read. The error names the option that resolves it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "files/tables/column_names.hpp"
#include "files/tables/row_texts.hpp"
#include "files/tables/table_options.hpp"
#include "files/tables/written_time.hpp"

namespace tally {

// Selects one of the tables in a broker statement by the first two cells of its rows: "Trades,Data,..." or "DATA,TRNT,...".
struct TableSection {
  std::string first, second;
};

struct Layout {
  char separator = ',';
  std::size_t rows_before = 0;  // number of title and header rows before the data
  std::size_t header_line = 1;
  std::vector<std::string> names;    // the standard name of each recognized column, otherwise the file's name for it
  std::vector<std::string> written;  // column names as written in the file, empty if unnamed
  std::optional<TableSection> section;
  char decimal = '.';
  std::optional<std::size_t> time;         // the date or timestamp column
  std::optional<std::size_t> time_of_day;  // the time of day, if it has a separate column
  bool utc_named = false;                  // the time column's name specifies UTC
  DateOrder dates = DateOrder::unknown;
  bool documented = true;                   // every recognized column has its standard name
  std::vector<std::string> taken;           // notes for the user on how a non-standard file was interpreted
  bool symbol_in_header = false;            // the header named the symbols, and the columns of one were selected
  bool serial_dates = false;                // the time column holds a spreadsheet's serial numbers
  bool serial_times = false;                // the serial numbers include fractions of a day
  std::vector<std::size_t> scaled_columns;  // prices that are written in a smaller unit
  int scale_digits = 9;                     // that unit is 1e-9, or 1e-2 for pence

  std::optional<std::size_t> column(std::string_view name) const;
};

// Detects the layout, reading ahead in `rows` as needed. Throws InputError with `file` in its message.
Layout layout_of(RowTexts& rows, const TableKind& kind, const TableOptions& options, const std::string& file);

}  // namespace tally
