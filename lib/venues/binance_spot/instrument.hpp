// A symbol's assets and order constraints, parsed from Binance's exchangeInfo response. Pure.
#pragma once

#include "venues/binance_spot/protocol.hpp"

namespace tally::binance_spot {

struct Instrument {
  std::string symbol, base, quote, status;
  Quantity lot, quantity_min, quantity_max;  // the stricter of LOT_SIZE and MARKET_LOT_SIZE
  Price tick;
  Money notional_min;
  Money notional_max{};

  bool trades() const { return status == "TRADING"; }
};

// Throws std::exception if the response does not describe `symbol`.
Instrument read_instrument(const boost::json::value& from, const std::string& symbol);

InstrumentReported report_of(const Instrument& instrument, ProductId product, AccountId account, Time now);

}  // namespace tally::binance_spot
