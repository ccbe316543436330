// The keys of a backtest's configuration that describe its investors, their subscriptions and their groups.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// The bars, books, strategies and signal files of `config` must already be read.
void read_accounts(YamlSection& top, Config& config);

}  // namespace tally::backtest
