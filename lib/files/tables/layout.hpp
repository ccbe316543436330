// How a file writes its table, found out from its first rows: where the header is, what its columns are, how numbers and times
// stand.
//
// What the first rows leave open is a doubt only where it would change what is read: then it is refused, with the option that
// settles it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "files/tables/column_names.hpp"
#include "files/tables/row_texts.hpp"
#include "files/tables/table_options.hpp"
#include "files/tables/written_time.hpp"

namespace tally {

// Statements hold several tables, whose rows say whose they are in two cells: "Trades,Data,..." or "DATA,TRNT,...".
struct TableSection {
  std::string first, second;
};

struct Layout {
  char separator = ',';
  std::size_t rows_before = 0;  // titles, and the header
  std::size_t header_line = 1;
  std::vector<std::string> names;    // ours where a column is known, else as the file has it
  std::vector<std::string> written;  // as the file has them; empty texts where it has none
  std::optional<TableSection> section;
  char decimal = '.';
  std::optional<std::size_t> time;         // the column that says when
  std::optional<std::size_t> time_of_day;  // and the one of the time of day, where that is apart
  bool utc_named = false;                  // the column's name says that it is UTC
  DateOrder dates = DateOrder::unknown;
  bool documented = true;                   // every known column goes by our name
  std::vector<std::string> taken;           // what was taken for what, where the form is not ours
  bool symbol_in_header = false;            // the header named the symbols, and the columns of one were selected
  bool serial_dates = false;                // the time column holds a spreadsheet's serial numbers
  bool serial_times = false;                // with fractions of a day
  std::vector<std::size_t> scaled_columns;  // prices that are written in a smaller unit
  int scale_digits = 9;                     // that unit is 1e-9, or 1e-2 for pence

  std::optional<std::size_t> column(std::string_view name) const;
};

// Reads ahead in `rows` as far as it must. Throws InputError; `file` is what that is named with.
Layout layout_of(RowTexts& rows, const TableKind& kind, const TableOptions& words, const std::string& file);

}  // namespace tally
