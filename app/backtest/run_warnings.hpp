// Warnings about a backtest whose figures follow from flawed or missing prices.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/backtest/record.hpp"

namespace tally::backtest {

// A warning if `liquidation` was caused by a high or low that lies far from the bar's open and close.
std::optional<std::string> wick_warning(const VenueFactReported& liquidation, const BarObserved& bar);

// One warning for each contract that is still held at `end` although it has expired, or although a roll should have closed it.
std::vector<std::string> stranded_contract_warnings(const Config& config, const Recorder& record, const Recorder::BarOf& last_bar,
                                                    Time end);

}  // namespace tally::backtest
