#include "actors/simulated_exchange/quoted_bar.hpp"

#include <algorithm>

namespace tally::matching {

SideOfMarket side_of_market(Side side, const VenueConfigured& settings, const ProductDefined& product, const BarObserved& bar,
                            const BarQuoted* quotes) {
  SideOfMarket met{settings, bar};
  if (!quotes) return met;
  const QuoteBar& quoted = side == Side::buy ? quotes->ask : quotes->bid;
  const auto tradable = [&](Price price) { return price > Price{} || product.negative_prices ? price : product.tick; };
  met.settings.half_spread_ticks = 0;
  met.bar.open = tradable(quoted.open);
  met.bar.close = tradable(quoted.close);
  met.bar.high = std::max({tradable(quoted.high), met.bar.open, met.bar.close});
  met.bar.low = std::min({tradable(quoted.low), met.bar.open, met.bar.close});
  return met;
}

}  // namespace tally::matching
