// The options that settle what a file leaves open, for every command that reads a table (docs/reference/csv.md).
#pragma once

#include "app/commands/command.hpp"
#include "files/tables/table_options.hpp"

namespace tally {

// What was taken for what goes to standard error.
void add_table_options(Command command, TableOptions& words);

}  // namespace tally
