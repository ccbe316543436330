// Loads a backtest's facts (corporate actions and non-trade payments) from its facts files and from its price files' columns.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// Fills Config::facts. Throws TextFileError, and CommandFailed if the files contradict each other.
void load_facts(Config& config);

// Returns the time zone of a product's dates. Daily bars carry only a date, which is treated as a UTC day.
Zone exchange_zone_of(const Config& config, ProductId product);

// `argument` is FILE or PRODUCT=FILE.
FactFileSource fact_source_of(const std::string& argument);

// The parts of --columns that also apply to files of facts and signals.
std::string shared_columns_of(const std::string& columns);

// Applies the command line's options to the files of facts and signals that do not set them.
void share_table_options(Config& config, const TableOptions& options);

}  // namespace tally::backtest
