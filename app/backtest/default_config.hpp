// The default backtest configuration for a strategy and its bar files, as editable YAML.
//
// Inferred from the files: the timeframe (the shortest interval between two bars), each product's tick and lot (from the decimals
// of all prices and volumes), and the periods per year. Fixed defaults: the costs, risk limits that do not bind, and one investor
// with 100,000 divided evenly among the traded products.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "files/tables/table_options.hpp"
#include "messages/order_terms.hpp"

namespace tally::backtest {

class PriceFiles;

// The options that go into the default configuration, as the user wrote them. An empty one is not set.
struct DefaultSettings {
  std::vector<std::string> facts;
  std::string adjusted;
  std::string signals;  // a file that replaces the strategy
  std::string slots;    // one group over all products, instead of a subscription for each
  std::string fee_rate, commission, commission_min, commission_max;
  std::string management_fee, performance_fee;
  std::string tick, multiplier, margin;
  bool same_open = false;  // of the group
  std::string capital{}, risk{}, slippage{};
  std::string signal_stamp{};
  std::string lookback{};                           // of a Python file
  std::map<std::string, std::string> parameters{};  // of a Python file, which declares none
  bool program_has_stops = false;                   // see entries_have_stops()
  std::string lot{};

  // The name of an option that is set and cannot amend a configuration file; null if there is none.
  const char* first_option_of_defaults() const;
};

// Each of `bars` is PRODUCT=FILE, PRODUCT=TAPE, PRODUCT=generate[:COUNT[:SEED]], or FILE, which names the product after the file.
// A directory that is not a tape stands for the CSV files in it.
// `strategy` is a file or the name of a bundled example. `words` holds the options for reading the files. Paths in the result are
// relative to `folder`. Throws CommandFailed for invalid arguments and TextFileError for an unreadable file.
// If `files` is given, it keeps the bars for the run.
std::string made_up_config(const std::vector<std::string>& bars, const std::string& strategy, const TableOptions& words,
                           const std::optional<EntryTerms>& entry, const std::filesystem::path& folder,
                           const DefaultSettings& settings = {}, PriceFiles* files = nullptr);

// The same for the account in the directory `data`, which supplies everything but the prices. Costs in `settings` replace its
// own.
std::string account_config_text(const std::filesystem::path& data, const std::optional<std::string>& account,
                                const std::vector<std::string>& bars, const TableOptions& words,
                                const std::filesystem::path& folder, const DefaultSettings& settings, PriceFiles* files);

}  // namespace tally::backtest
