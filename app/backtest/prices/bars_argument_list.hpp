// All --bars arguments of one command, checked together so that one error lists the problems of every file.
#pragma once

#include "app/backtest/prices/bars_argument.hpp"
#include "app/backtest/config/default_settings.hpp"

namespace tally::backtest {

// A bar length as a timeframe, such as "5m" or "1w". Throws CommandFailed if it is not a whole number of seconds.
std::string length_text(std::int64_t ns);

// Calls measured_bars() for each file. Throws CommandFailed if a file is invalid or the timeframes differ.
std::vector<BarsArgument> measured_arguments(const std::vector<std::string>& arguments, const TableOptions& table_options,
                                             std::int64_t anchor_ns, const DefaultSettings& settings, PriceFiles* files);

}  // namespace tally::backtest
