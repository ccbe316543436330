// `tally reconcile --statement FILE`: compares an account with a broker's statement, and books missing facts (corporate actions,
// and payments that are not trades).
#pragma once

#include <memory>

#include "app/commands/command_line.hpp"
#include "files/tables/table_options.hpp"

namespace tally {

struct StatementReconciliationOptions {
  std::string file;
  std::string broker_account;
  std::vector<std::string> symbols;  // SYMBOL=PRODUCT
  bool book = false;
  bool ignore_mismatches = false;
  TableOptions table;

  bool requested() const { return !file.empty() || book || ignore_mismatches || !symbols.empty() || !broker_account.empty(); }
};

// Adds the options to `reconcile`. The returned struct is filled in when the command line is parsed.
std::shared_ptr<const StatementReconciliationOptions> add_statement_reconciliation(Command reconcile);

// Throws CommandFailed with exit_differs if differences remain, and with exit_denied if a fact was denied.
void reconcile_statement(const CommandLine& line, const StatementReconciliationOptions& options);

}  // namespace tally
