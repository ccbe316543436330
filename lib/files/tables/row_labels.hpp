// The columns of type, direction and status in a table of money, and the meaning of their words in English and German.
//
// The user can overrule a column with --columns type=none or status=none, and a word with WORD=read or WORD=skip.
#pragma once

#include <optional>
#include <span>

#include "files/tables/column_mapping.hpp"
#include "files/tables/table_reading.hpp"

namespace tally {

// If a cell has several words, the last of these meanings wins.
enum class RowLabel {
  blank,
  method,    // such as Transfer, which goes either way
  settled,   // Paid
  incoming,  // Deposit
  unknown,
  income,      // Interest
  outgoing,    // Withdrawal
  short_sale,  // Short
  unsettled,   // Pending
  cancelled,   // Failed
  ended,       // Sold
};
RowLabel label_of(std::string_view cell);

enum class LabelRole {
  none,
  type,
  direction,  // a type that may be a single letter, such as D or C
  status,
  exclusion,  // such as Refunded, with yes or no
};
LabelRole label_role(std::string_view heading, const ColumnMapping& mapping);

// Whether the user wants the rows with this cell to be read.
std::optional<bool> chosen_reading(std::string_view heading, std::string_view cell, const ColumnMapping& mapping);

std::string label_text(std::string_view heading, std::string_view cell);  // such as "Type is 'Withdrawal'"
TableQuestion label_question(std::string_view heading, std::string_view cell);
std::string label_remedy(const TableQuestion& question);  // the error for a script

// For a row of a holding or a weight. Returns the reason if the user has chosen to skip it, and otherwise an
// empty string. Throws UnclearTable if its status or type suggests that it no longer applies, and InputError if it is marked as
// short although `is_negative` is false.
std::string reason_to_skip_row(std::span<const std::string> headings, std::span<const std::string> cells, bool is_negative,
                               const ColumnMapping& mapping, const std::string& file, std::size_t line);

}  // namespace tally
