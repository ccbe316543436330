// The status column of a table of fills.
#pragma once

#include "files/tables/table_file.hpp"

namespace tally {

enum class RowStatus {
  blank,
  filled,
  partial,
  unfilled,
  cancelled,  // or rejected
  pending,    // an unfilled order, or an unsettled trade
  completed,  // executed; unlike `filled`, it does not imply that the table lists orders
  open,       // an unfilled order, or a position in a trading journal
  busted,
  unknown
};

std::optional<std::size_t> status_column(const TableFile& rows);
RowStatus row_status(std::string_view cell);

// Notes that the current row is booked, unless its status clearly shows an execution.
void note_status(TableFile& rows, std::size_t column);
// Throws InputError for the table's current row.
[[noreturn]] void refuse_status(const TableFile& rows, std::size_t column);

}  // namespace tally
