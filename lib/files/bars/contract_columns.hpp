// The columns of a bar file that identify a contract, and so divide the file into several series.
#pragma once

#include "files/tables/table_file.hpp"

namespace tally {

// For a column between the time and the prices. A known name such as expiry_code decides. In a file of the standard format, any
// other column qualifies if its first cells behave like identifiers, and not like a second time or a measurement.
bool identifies_contract(TableFile& rows, std::size_t column);

}  // namespace tally
