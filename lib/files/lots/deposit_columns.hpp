// The columns of a table of deposits, which may be a treasurer's own list or a bank's export.
#pragma once

#include "files/tables/row_labels.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

inline constexpr std::size_t deposit_file_rows_max = 10'000;  // including the skipped ones

extern const TableKind deposit_table;

struct LabelColumn {
  std::size_t index = 0;
  LabelRole role = LabelRole::none;  // with none, only words such as Withdrawal count
  bool has_directions = false;       // so an empty cell or a word such as Transfer says too little
};

struct DepositColumns {
  std::optional<std::size_t> money_out{};
  std::vector<LabelColumn> labels{};
  bool lists_members = false;   // the payers' heading is one such as Member
  bool is_statement = false;    // it has a column that only a list of all payments has, such as a balance
  bool is_signed = false;       // outgoing rows are negative, or have their own column
  bool has_bank_codes = false;  // it is a signed statement, so the sign outranks an unknown type
  bool may_be_unpaid = false;   // an empty amount is no mistake
  std::vector<UsedColumn> used{};
};

// Also settles which column of `table` is named amount. Throws UnclearTable if several could be, and InputError.
DepositColumns find_deposit_columns(TableFile& table, const std::string& currency);

}  // namespace tally
