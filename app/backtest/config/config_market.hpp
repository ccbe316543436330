// The parts of a backtest's configuration that say what its venue is made of beside bars: models, recorded books, recorded
// latencies.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// Where a file lies that the configuration names.
std::filesystem::path file_beside(const Config& config, const std::string& named);

// `products` beside those of the profile, or instead of one that is called the same; `costs` instead of its venue's. The keys
// `account`, `currencies`, `interest` and `fees` amend the profile, too.
void read_products_and_costs(YamlSection& top, Config& config);

// Needs `config.profile` and `config.bars`. What it finds becomes part of the profile's models of the venue. It also finds
// the series of each exchange rate.
void read_market(YamlSection& top, Config& config);

}  // namespace tally::backtest
