// Prints and saves the default configuration of a backtest without --config.
#pragma once

#include "app/backtest/config/config.hpp"
#include "app/backtest/output/output_directory.hpp"

namespace tally::backtest {

// One line with the capital, the position size and the costs.
std::string assumptions_text(const Config& config);

// Such as "60% SPY, 40% trend in AGG".
std::string plan_parts_text(const InvestmentPlan& plan);

// Writes config.yaml. Relative input paths are rewritten to be relative to the output directory.
void save_default_config(const Config& config, const OutputDirectory& directory);

}  // namespace tally::backtest
