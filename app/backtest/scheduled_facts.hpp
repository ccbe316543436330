// The facts of a backtest, from its facts files and from the columns of its price files.
#pragma once

#include "app/backtest/config.hpp"

namespace tally::backtest {

// Fills Config::facts. Throws TextFileError, and CommandFailed if the files contradict each other.
void load_facts(Config& config);

// The zone in which a product's dates begin. Daily bars are dated, and their days are those of UTC.
Zone exchange_zone_of(const Config& config, ProductId product);

// `argument` is FILE or PRODUCT=FILE.
FactFileSource fact_source_of(const std::string& argument);

// The parts of --columns that also apply to files of facts and signals.
std::string shared_columns_of(const std::string& columns);

// Applies the command line's options to the files of facts and signals that do not set them.
void share_table_options(Config& config, const TableOptions& options);

}  // namespace tally::backtest
