// What an order paid beside the fee, in a bar: how much worse it traded than where the market stood.
#pragma once

#include <optional>

#include "messages/market.hpp"
#include "messages/venue.hpp"

namespace tally::backtest {

struct PriceCosts {
  Money spread;    // half of it, once a fill
  Money slippage;  // the rest: ticks, share of the price, impact
};

// Of a fill at `at` in that bar; `quantity` is signed. None where the venue would not have traded then.
// A resting limit order that filled at a better price than the market's has no costs. `quotes` may be null.
std::optional<PriceCosts> price_costs_of(const VenueConfigured& settings, const ProductDefined& product, const BarObserved& bar,
                                         Price price, Quantity quantity, Time at, const BarQuoted* quotes = nullptr);

}  // namespace tally::backtest
