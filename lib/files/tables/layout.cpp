// Detects the layout of a table file (header, columns, number and date formats) from its first rows, which hold() buffers.
#include "files/tables/layout.hpp"

#include "files/tables/layout_search.hpp"

namespace tally {

std::optional<std::size_t> Layout::column(std::string_view name) const {
  const auto found = std::find(names.begin(), names.end(), name);
  if (found == names.end()) return std::nullopt;
  return static_cast<std::size_t>(found - names.begin());
}

Layout layout_of(RowTexts& rows, const TableKind& kind, const TableOptions& options, const std::string& file) {
  constexpr std::size_t first_bytes = std::size_t{1} << 16;
  LayoutSearch search{rows, kind, options, file, ColumnMapping(options.columns)};
  rows.hold(first_bytes);
  if (rows.held() == 0) {
    rows.next();  // throws if the file is damaged
    search.fail(InputProblem::no_header, 0, "the file is empty. Its first line must name the columns");
  }
  find_table_header(search);
  search.cells = RowCells(search.layout.separator);
  if (kind.timed) find_time_column(search);
  find_number_format(search);
  find_date_order(search);
  return std::move(search.layout);
}

}  // namespace tally
