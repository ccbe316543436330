// The cells of product and weight in a table, in whichever layout a spreadsheet or an optimizer has saved it:
//
//   Ticker;Name;Weight (%)      SPY,0.6         SPY,AGG        {"SPY": 0.6, "AGG": 0.4}
//   SPY;Stocks;60               AGG,0.4         0.6,0.4
//
// Only titles, comments and empty rows are skipped, so that a mistake cannot silently drop a product.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace tally {

struct PlanTableRow {
  std::size_t line = 0;
  std::string product{}, weight{}, source{};
  bool in_percent = false;  // the column's name has the percent sign
};

// `file` is read twice, so it cannot be a pipe. Throws TextFileError.
std::vector<PlanTableRow> read_plan_table_rows(const std::filesystem::path& file);

}  // namespace tally
