// What `tally broker check` finds at Binance spot before any order is sent: clock, key, rights, account, fees, products, a test
// order that the venue checks and does not place, and account events.
#pragma once

#include "venues/binance_spot/requests.hpp"
#include "venues/broker.hpp"

namespace tally::binance_spot {

// Connects by itself and waits for the answers. `products` of the account's profile.
std::vector<BrokerCheck> check_account(const BinanceSettings& settings, const ApiKey& key,
                                       const std::vector<ProductDefined>& products);

// How a product of the profile fits what the venue says of its symbol. Pure.
BrokerCheck check_product(const ProductDefined& product, const InstrumentReported& at_venue, const std::string& quote,
                          const std::string& currency);

}  // namespace tally::binance_spot
