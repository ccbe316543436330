// The table of opening balances (docs/investors.md#opening-balances).
#pragma once

#include <filesystem>

#include "files/tables/table_options.hpp"
#include "market/calendar/zone.hpp"
#include "messages/lifecycle.hpp"

namespace tally {

// A date without a time is the start of that day in `zone`, unless the options name another. Throws InputError.
std::vector<OpeningRow> read_opening_file(const std::filesystem::path& file, const TableOptions& options, const Zone& zone);

}  // namespace tally
