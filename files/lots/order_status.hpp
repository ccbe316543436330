// The status column of a table of fills. Only a known word counts as an execution.
#pragma once

#include "files/tables/table_file.hpp"

namespace tally {

enum class RowStatus {
  blank,
  filled,
  partial,
  unfilled,
  completed,  // a trade, which is no sign that the table lists orders
  open,       // an unfilled order, or a position in a trading journal
  held,       // the same, but too ambiguous to book
  busted,
  unknown
};

std::optional<std::size_t> status_column(const TableFile& rows);
RowStatus row_status(std::string_view cell);

// Throws InputError for the table's current row.
[[noreturn]] void refuse_status(const TableFile& rows, std::size_t column);

}  // namespace tally
