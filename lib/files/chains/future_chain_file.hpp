// A chain of futures as a universe file holds it: file_date,expiry,...,close,volume,open_interest, the previous session's
// figures to choose from on file_date.
//
// expiry is a date, or a month as YYYYMM: then the last day of trading is taken to be the month's third Friday, as of futures on
// stock indices.
#pragma once

#include <filesystem>

#include "market/instrument_resolver/chain.hpp"
#include "files/tables/table_options.hpp"

namespace tally {

// Throws InputError.
instruments::FutureChain read_future_chain(const std::filesystem::path& file, const std::string& underlying,
                                           instruments::Day today, const TableOptions& words = {});

// The chain of every day that the file has, in their order. Throws InputError.
std::vector<instruments::FutureChain> read_future_chains(const std::filesystem::path& file, const std::string& underlying,
                                                         const TableOptions& words = {});

// "2013-12-20", or "201312" as above. Throws ZoneError.
instruments::Day last_day_of(std::string_view expiry);

}  // namespace tally
