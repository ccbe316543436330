// Classification of Binance's host names: real trading or test network. Any other host, such as a proxy, is neither.
#pragma once

#include "venues/binance_spot/settings.hpp"

namespace tally {

// Whether orders go to the spot test network or to demo trading.
bool is_test_network(const BinanceHosts& hosts);
// Whether orders go to the real exchange.
bool is_production_network(const BinanceHosts& hosts);

}  // namespace tally
