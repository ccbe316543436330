// Reads strategy roles that trade futures or options. Such a role is bound to an underlying and a contract selection rule. Its
// contracts become bar series of the run, in addition to the products listed under `bars`.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// Adds the role and the bars of all its contracts. For futures whose underlying has no bars, it also adds the continuous series
// that the strategy's rules read. The products, the timeframe and `bars` must already be read. Throws ProfileError and
// TextFileError.
void read_contract_role(YamlSection section, const std::string& role, StrategyChoice& choice, Config& config);

}  // namespace tally::backtest
