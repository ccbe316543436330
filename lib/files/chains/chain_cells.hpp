// A cell that says call or put.
#pragma once

#include "market/instrument_resolver/chain.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

// C or P, or the word. Throws InputError.
instruments::Right right_cell(const TableFile& rows, std::size_t column);

}  // namespace tally
