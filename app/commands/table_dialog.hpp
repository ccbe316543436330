// The terminal's side of reading a table: its questions, and the summary of how it was read.
#pragma once

#include <ostream>

#include "files/tables/table_options.hpp"
#include "files/tables/table_reading.hpp"

namespace tally {

// Asks the questions that are not about payers, and adds the answers to `options`. Returns false, and asks nothing, under a
// script or if `file` cannot be read again. Throws CommandFailed if the user gives no answer.
bool ask_about_table(const UnclearTable& unclear, const std::filesystem::path& file, TableOptions& options);

// Shows `prompt`, and returns the line that the user types. Throws CommandFailed if it is empty.
std::string typed_table_answer(const std::string& prompt);

void print_table_reading(const TableReading& reading, std::ostream& out);

}  // namespace tally
