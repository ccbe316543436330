// The steps that find a table's layout, and the state that they share. Only layout_of() runs them.
#pragma once

#include <algorithm>

#include "files/tables/column_mapping.hpp"
#include "files/tables/input_error.hpp"
#include "files/tables/layout.hpp"
#include "files/tables/number_text.hpp"

namespace tally {

struct LayoutSearch {
  static constexpr std::size_t sample_rows = 400;

  RowTexts& rows;
  const TableKind& kind;
  const TableOptions& options;
  const std::string& file;
  ColumnMapping mapping;
  RowCells cells = RowCells();
  Layout layout{};

  [[noreturn]] void fail(InputProblem problem, std::size_t line, const std::string& why) const {
    throw InputError(problem, file, line, why);
  }

  bool has_standard_name(std::size_t column) const {
    return std::ranges::count(kind.columns, layout.names[column], &KnownColumn::name) > 0;
  }

  // Loads each of the first `count` data rows into `cells` and calls `visit`, until that returns false.
  template <class Visit>
  void for_each_sample_row(std::size_t count, Visit visit) {
    for (std::size_t row = layout.rows_before; row < rows.held() && count > 0; ++row) {
      if (!cells.split(rows.held(row)) || cells.size() < layout.names.size()) continue;
      if (layout.section && (cells[0] != layout.section->first || cells[1] != layout.section->second)) continue;
      --count;
      if (!visit()) return;
    }
  }

  // Whether the first rows have cells in this column, and `fits` accepts all of them.
  template <class Fits>
  bool all_sampled_cells(std::size_t column, Fits fits) {
    bool any = false, all = true;
    for_each_sample_row(20, [&] {
      if (is_missing_value(cells[column])) return true;
      any = true;
      return all = fits(cells[column]);
    });
    return any && all;
  }
};

void find_table_header(LayoutSearch& search);   // layout_header.cpp
void find_time_column(LayoutSearch& search);    // layout_time.cpp
void find_date_order(LayoutSearch& search);     // layout_dates.cpp
void find_number_format(LayoutSearch& search);  // layout_numbers.cpp

}  // namespace tally
