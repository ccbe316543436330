// `tally investor import`, which imports the investors' opening balances. `tally init` uses it too.
#pragma once

#include "app/commands/command_line.hpp"
#include "files/tables/table_options.hpp"
#include "node/client/opening_preview.hpp"

namespace tally {

struct OpeningImport {
  std::filesystem::path table{};
  bool yes = false;
  bool dry_run = false;
  bool allow_difference = false;
  std::string key{};
  std::optional<BrokerHoldings> broker{};  // if unset, the node queries its broker
  TableOptions format{};
  std::function<void(std::vector<OpeningRow>&)> prepare{};  // may complete the rows or throw, before the preview
};

// Prints the preview, asks for confirmation and books the table.
void import_opening_balances(const CommandLine& line, const OpeningImport& options);

void add_investor_import_command(Command group, CommandLine& line);

}  // namespace tally
