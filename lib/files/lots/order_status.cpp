// Finds and interprets the order status column in a broker's table of fills. index_in_name_list() returns the position of a key
// in a space-separated list, in which * matches any suffix.
#include "files/lots/order_status.hpp"

#include "files/tables/column_mapping.hpp"

namespace tally {
namespace {

// The brokers' spellings of each status, in lower case and without spaces or accented letters. The first match decides.
constexpr std::pair<RowStatus, std::string_view> row_status_words[] = {
    {RowStatus::partial, "part* filledpart* filledinpart executedpart* executedinpart"},
    {RowStatus::filled, "filled filledat* fullyfilled allfilled executed executedat* fullyexecuted"},
    {RowStatus::completed,
     "fill trade traded complete completed done finished success successful succeeded ok confirmed matched booked posted "
     "processed cleared settled unsettled pendingsettlement allocated closed bought sold win won loss lost breakeven assigned "
     "exercised rolled ausgefhrt abgerechnet excut ejecutada eseguito uitgevoerd utfrt utfrd"},
    {RowStatus::cancelled, "cancel* reject*"},
    {RowStatus::pending, "pending* new accepted submitted"},
    {RowStatus::unfilled,
     "working queued failed presubmitted placed unfilled notfilled replaced inactive untriggered unexecuted notexecuted "
     "deactivated declined"},
    {RowStatus::open, "open active expired held onhold suspended"},
    {RowStatus::busted, "bust* void* revers* broken tradecancel* tradebust*"},
};

}  // namespace

std::optional<std::size_t> status_column(const TableFile& rows) {
  const ColumnMapping mapping(rows.options().columns);
  const std::string* const mapped = mapping.of("status");
  const std::string names =
      mapped ? name_key(*mapped)
             : "executionstatus fillstatus orderstatus ordstatus orderstate status tradestatus transactionstatus state";
  std::optional<std::size_t> column;
  std::size_t best = std::string_view::npos;
  for (std::size_t i = 0; i < rows.written().size(); ++i)
    if (const std::size_t place = index_in_name_list(names, name_key(rows.written()[i])); place < best) {
      best = place;
      column = i;
    }
  if (mapped && !column && names != "none") rows.fail(InputProblem::missing_column, "column '" + *mapped + "' is missing");
  return column;
}

RowStatus row_status(std::string_view cell) {
  if (is_missing_value(cell)) return RowStatus::blank;
  const std::string key = name_key(cell);
  for (const auto& [status, words] : row_status_words)
    if (index_in_name_list(words, key) != std::string_view::npos) return status;
  return RowStatus::unknown;
}

void note_status(TableFile& rows, std::size_t column) {
  const RowStatus status = row_status(rows.cell(column));
  if (status == RowStatus::blank || status == RowStatus::filled || status == RowStatus::completed) return;
  rows.count_row("with " + rows.written()[column] + ' ' + std::string(rows.cell(column).substr(0, 48)) + " treated as executed");
}

void refuse_status(const TableFile& rows, std::size_t column) {
  const std::string subject = rows.written()[column] + " '" + std::string(rows.cell(column).substr(0, 48)) + "' ";
  if (row_status(rows.cell(column)) == RowStatus::busted)
    rows.fail(InputProblem::doubt, subject + "cancels a trade. Remove all rows of that trade");
  rows.fail(InputProblem::doubt, subject +
                                     "does not show an execution. Change it to Filled, or remove the row. If all rows were "
                                     "executed, pass --columns status=none");
}

}  // namespace tally
