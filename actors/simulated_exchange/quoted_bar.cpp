#include "actors/simulated_exchange/quoted_bar.hpp"

#include <algorithm>

namespace tally::matching {

// Returns the bar at the prices that an order on `side` trades at: the recorded asks for a buy, and the bids for a sell.
SideOfMarket side_of_market(Side side, const VenueConfigured& settings, const ProductDefined& product, const BarObserved& bar,
                            const BarQuoted* quotes) {
  SideOfMarket result{settings, bar};
  if (!quotes) return result;
  const QuoteBar& quoted = side == Side::buy ? quotes->ask : quotes->bid;
  const auto tradable = [&](Price price) { return price > Price{} || product.negative_prices ? price : product.tick; };
  result.settings.half_spread_ticks = 0;
  result.bar.open = tradable(quoted.open);
  result.bar.close = tradable(quoted.close);
  result.bar.high = std::max({tradable(quoted.high), result.bar.open, result.bar.close});
  result.bar.low = std::min({tradable(quoted.low), result.bar.open, result.bar.close});
  return result;
}

}  // namespace tally::matching
