// `tally investor deposit --file`.
#pragma once

#include "app/commands/submit.hpp"
#include "files/tables/table_options.hpp"

namespace tally {

struct DepositImport {
  std::filesystem::path file;
  TableOptions format;
  bool dry_run = false, yes = false;
};

void add_deposit_import_options(Command command, DepositImport& options);
void import_deposits(const CommandLine& line, const DepositImport& options, const std::string& key, PaymentFlags flags);

}  // namespace tally
