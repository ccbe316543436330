// The configuration of a backtest that follows from a strategy and files of bars alone, as YAML that can be kept and changed.
//
// Taken from the files: the timeframe (the shortest distance between two bars), each product's tick and lot (the decimals that
// prices and volumes are written with), trading days a year. Made up: one investor with 100,000, split evenly over what the
// strategy trades, and costs. Every line of the text says which it is.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "files/tables/table_options.hpp"

namespace tally::backtest {

// `bars`: PRODUCT=FILE, PRODUCT=generate[:COUNT[:SEED]] or FILE, whose name is then the product's. `strategy`: a strategy file,
// or the name of one that came with the program. `words`: how the files are to be read; the text says so, too. `folder`: where
// the text will lie; files in it are found from there. Throws CommandFailed with what to say instead, TextFileError where a file
// cannot be read.
std::string made_up_config(const std::vector<std::string>& bars, const std::string& strategy, const TableOptions& words,
                           const std::filesystem::path& folder);

}  // namespace tally::backtest
