// The default backtest configuration for a strategy and its bar files, as editable YAML.
//
// Inferred from the files: the timeframe (the shortest interval between two bars), each product's tick and lot (from the decimals
// of all prices and volumes), and the periods per year. Fixed defaults: the costs, risk limits that do not bind, and one investor
// with 100,000 divided evenly among the traded products.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "files/tables/table_options.hpp"
#include "messages/order_terms.hpp"

namespace tally::backtest {

// Each of `bars` is PRODUCT=FILE, PRODUCT=TAPE, PRODUCT=generate[:COUNT[:SEED]], or FILE, which names the product after the file.
// `strategy` is a file or the name of a bundled example. `words` holds the options for reading the files. Paths in the result are
// relative to `folder`. Throws CommandFailed for invalid arguments and TextFileError for an unreadable file.
std::string made_up_config(const std::vector<std::string>& bars, const std::string& strategy, const TableOptions& words,
                           const std::optional<EntryTerms>& entry, const std::filesystem::path& folder);

}  // namespace tally::backtest
