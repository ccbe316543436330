// The implicit costs of a fill in a bar: how much worse than the market price it traded. Fees are not included.
#pragma once

#include <optional>

#include "messages/market.hpp"
#include "messages/venue.hpp"

namespace tally::backtest {

struct PriceCosts {
  Money spread;    // half the bid-ask spread per fill
  Money slippage;  // the remaining cost: tick slippage, proportional slippage and market impact
};

// Returns the costs of a fill at time `at` in `bar`, or nullopt if the venue would not have traded then. `quantity` is signed.
// A resting limit order that filled at a better price than the market's has no costs. `quotes` may be null.
std::optional<PriceCosts> price_costs_of(const VenueConfigured& settings, const ProductDefined& product, const BarObserved& bar,
                                         Price price, Quantity quantity, Time at, const BarQuoted* quotes = nullptr);

}  // namespace tally::backtest
