// The prices at which an order trades in a bar with recorded quotes: the asks for a buy, and the bids for a sell.
#pragma once

#include "messages/market.hpp"
#include "messages/orders.hpp"
#include "messages/venue.hpp"

namespace tally::matching {

// A bar and the venue's settings, as one side of the market sees them.
struct SideOfMarket {
  VenueConfigured settings;
  BarObserved bar;
};

// With `quotes`, the bar has that side's prices and the settings add no spread. Without, both are returned unchanged.
// A missing bid (zero) counts as one tick, unless the product has negative prices.
SideOfMarket side_of_market(Side side, const VenueConfigured& settings, const ProductDefined& product, const BarObserved& bar,
                            const BarQuoted* quotes);

}  // namespace tally::matching
