// A generated bar as a recorder of the exchange's feed saw it.
#pragma once

#include "messages/market_data.hpp"

namespace tally {

inline MarketBar as_seen(const BarObserved& bar) {
  MarketBar one;
  one.venue = VenueId("binance");
  one.product = ProductId("BTC-USDT");
  one.timeframe = "1m";
  one.opened_at = bar.opened_at;
  one.closed_at = bar.closed_at;
  one.received_at = bar.closed_at + 200 * ns_per_ms;
  one.open = bar.open;
  one.high = bar.high;
  one.low = bar.low;
  one.close = bar.close;
  one.volume = bar.volume;
  one.final = true;
  return one;
}

}  // namespace tally
