// Updates to the risk authority's record of the account's cash, exchange rates and positions. They also maintain the cached
// totals.
#pragma once

#include "actors/risk_authority/state.hpp"

namespace tally::risk_balances {

// An empty `currency` means the account's currency.
void add_cash(RiskState& state, const std::string& currency, Money amount);

// An older rate than the known one is ignored.
void set_rate(RiskState& state, const std::string& currency, Price rate, Time at);

// If the product is a currency pair, adds the quantity to the cash in its base currency. `price` is the rate if none is known.
void add_pair_cash(RiskState& state, const ProductRisk& product, Quantity quantity, Price price);

template <class Key>
void add_to(boost::container::flat_map<Key, Quantity>& map, Key key, Quantity quantity) {
  const auto place = map.try_emplace(key).first;
  place->second += quantity;
  if (place->second == Quantity{}) map.erase(place);
}

}  // namespace tally::risk_balances
