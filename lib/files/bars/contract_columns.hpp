// The columns of a bar file that identify a contract, and so divide the file into several series.
#pragma once

#include "files/tables/table_file.hpp"

namespace tally {

// Whether `column`, which lies between the time and the prices, identifies a contract. A known name such as expiry_code always
// does. In a file of the standard format, any other column does if its first cells look like identifiers rather than times or
// measurements.
bool identifies_contract(TableFile& rows, std::size_t column);

}  // namespace tally
