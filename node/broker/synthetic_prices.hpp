// Synthetic prices as a function of the product's name and the time. Every machine computes the same ones, for any period, so a
// failover or a warm-up needs no stored bars. They move like a random walk for about a day, and then revert towards their base.
#pragma once

#include "messages/configuration.hpp"
#include "messages/market.hpp"

namespace tally {

// The price changes once a second, and is a positive multiple of the tick.
Price synthetic_price(const ProductDefined& product, Time at);

// The high and the low are those of at most 60 evenly spaced prices after the open.
BarObserved synthetic_bar(const ProductDefined& product, Time opened_at, std::int64_t length_ns);

}  // namespace tally
