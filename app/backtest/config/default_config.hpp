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

#include "app/backtest/config/default_settings.hpp"
#include "files/tables/table_options.hpp"
#include "messages/order_terms.hpp"

namespace tally::backtest {

class PriceFiles;

// Each of `bars` is PRODUCT=FILE, PRODUCT=TAPE, PRODUCT=generate[:COUNT[:SEED]], or FILE, which names the product after the file.
// A directory that is not a tape (a market data recording) selects the CSV files in it.
// `strategy` is a file or the name of a bundled example. `table_options` holds the options for reading the files. Paths in the
// result are relative to `folder`. Throws CommandFailed for invalid arguments and TextFileError for an unreadable file. If
// `files` is given, it keeps the bars for the run.
std::string made_up_config(const std::vector<std::string>& bars, const std::string& strategy, const TableOptions& table_options,
                           const std::optional<EntryTerms>& entry, const std::filesystem::path& folder,
                           const DefaultSettings& settings = {}, PriceFiles* files = nullptr);

// The same for the plan in `settings`. `strategy` may be empty.
std::string plan_config_text(const std::vector<std::string>& arguments, const std::string& strategy,
                             const TableOptions& table_options, const std::filesystem::path& folder,
                             const DefaultSettings& settings, PriceFiles* files);

// The configuration that backtests the account in the directory `data`. The account supplies everything but the prices. Costs in
// `settings` override the account's costs.
std::string account_config_text(const std::filesystem::path& data, const std::optional<std::string>& account,
                                const std::vector<std::string>& bars, const TableOptions& table_options,
                                const std::filesystem::path& folder, const DefaultSettings& settings, PriceFiles* files);

}  // namespace tally::backtest
