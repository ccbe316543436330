// A symbol as exchangeInfo has it: what it is made of, and what an order must keep to. Pure.
#pragma once

#include "venues/binance_spot/protocol.hpp"

namespace tally::binance_spot {

struct Instrument {
  std::string symbol, base, quote, status;
  Quantity lot, quantity_min, quantity_max;  // the narrower of those of all orders and of market orders
  Price tick;
  Money notional_min;
  Money notional_max{};

  bool trades() const { return status == "TRADING"; }
};

// Throws std::exception where the answer is not about `symbol`.
Instrument read_instrument(const boost::json::value& from, const std::string& symbol);

InstrumentReported report_of(const Instrument& instrument, ProductId product, AccountId account, Time now);

}  // namespace tally::binance_spot
