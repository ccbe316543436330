// The cells of product and weight in a table, in whichever layout a spreadsheet or an optimizer has saved it:
//
//   Ticker;Name;Weight (%)      SPY,0.6         SPY,AGG        {"SPY": 0.6, "AGG": 0.4}
//   SPY;Stocks;60               AGG,0.4         0.6,0.4
//
// Only titles, comments and empty rows are skipped unasked, so that a mistake cannot silently drop a product.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "files/tables/table_options.hpp"
#include "files/tables/table_reading.hpp"

namespace tally {

struct PlanTableRow {
  std::size_t line = 0;
  std::string product{}, weight{}, source{};
  bool in_percent = false;  // the column's name has the percent sign
};

struct PlanTableOptions {
  TableOptions table{};
  // Whether a name under the heading Provider is a signal source. Without this function, each is.
  std::function<bool(const std::string&)> is_source{};
};

// Adds the columns and the skipped rows to `reading`. `file` is read twice, so it cannot be a pipe. Throws TextFileError.
std::vector<PlanTableRow> read_plan_table_rows(const std::filesystem::path& file, const PlanTableOptions& options,
                                               TableReading& reading);

}  // namespace tally
