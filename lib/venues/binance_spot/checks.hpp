// The pre-flight checks of `tally broker check` for Binance spot: clock, API key, permissions, account, fees, products, account
// events, and a test order that the venue validates without placing it.
#pragma once

#include "venues/binance_spot/requests.hpp"
#include "venues/broker.hpp"

namespace tally::binance_spot {

// Opens its own connections and blocks until the checks finish. `products` come from the account's profile.
std::vector<BrokerCheck> check_account(const BinanceSettings& settings, const ApiKey& key,
                                       const std::vector<ProductDefined>& products);

// Compares a product of the profile with the venue's instrument definition. Pure.
BrokerCheck check_product(const ProductDefined& product, const InstrumentReported& at_venue, const std::string& quote,
                          const std::string& currency);

}  // namespace tally::binance_spot
