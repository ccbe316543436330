// A reader for a table of deposits (docs/reference/transfers.md#a-table-of-deposits).
#pragma once

#include "files/lots/opening_file.hpp"
#include "messages/payments.hpp"

namespace tally {

// The rows have no keys yet. Throws InputError, which lists every invalid row.
std::vector<Payment> read_deposit_file(const std::filesystem::path& file, const TableOptions& options,
                                       const OpeningAccount& account);

}  // namespace tally
