// Warnings about a backtest whose figures follow from flawed or missing prices.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/backtest/results/record.hpp"

namespace tally::backtest {

// A warning if `liquidation` was caused by a high or low that is far from the bar's open and close.
std::optional<std::string> wick_warning(const VenueFactReported& liquidation, const BarObserved& bar);

// A warning if a future expired while it was held, and its last bar (`bar`) closed more than four days earlier.
std::optional<std::string> stale_settlement_warning(const PositionsSettled& settled, const BarObserved& bar);

// One warning for each contract that is still held at `end` although it has expired, or although a roll should have closed it.
std::vector<std::string> stranded_contract_warnings(const Config& config, const Recorder& record, const Recorder::BarOf& last_bar,
                                                    Time end);

// States that signal files were not checked for look-ahead bias, and counts the signals that could have no effect.
std::vector<std::string> signal_file_warnings(const Config& config, Time began, Time end);

// One warning for each product of a subscription group or a plan that is still held although its bars have ended.
std::vector<std::string> stranded_member_warnings(const Config& config, const Recorder& record, const Recorder::BarOf& last_bar,
                                                  Time end);

}  // namespace tally::backtest
