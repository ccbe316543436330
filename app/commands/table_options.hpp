// The options that resolve ambiguities in an input file, shared by all commands that read a table (docs/reference/csv.md).
#pragma once

#include "app/commands/parser/command.hpp"
#include "files/tables/table_options.hpp"

namespace tally {

// Assumptions that are made while the file is read are printed to standard error.
void add_table_options(Command command, TableOptions& options);

// Only --columns and --sheet, for a table without times.
void add_column_options(Command command, TableOptions& options, const std::string& columns_help);

}  // namespace tally
