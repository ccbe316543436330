// Reads the configuration of a backtest's facts (corporate actions and non-trade payments) and external signals, and loads each
// kind into a list in time order.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// Reads the keys `facts` and `signals`. Needs `config.bars`. `root` is the document of `top`.
void read_input_files(YamlSection& top, const YAML::Node& root, Config& config);

// Fills `config.facts` from the facts files and from the columns of the price files, and `config.signals` from the signal files.
// An action that the prices are already adjusted for is left out, with a note. Call it once, after all options for reading files
// are set. Throws TextFileError.
void load_scheduled_inputs(Config& config);

}  // namespace tally::backtest
