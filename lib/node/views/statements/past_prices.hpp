// The prices and exchange rates that past valuations used. A position that is corrected later is valued at these.
#pragma once

#include "node/views/statements/valuation_prices.hpp"

namespace tally {

// If a series grows beyond this, it gets coarser with age. It keeps the bounds of periods.
inline constexpr std::size_t past_prices_max = 1'024;

struct PastPrice {
  Time used_at{INT64_MIN};  // and until the next one
  Price price{};            // per share of today
  Time quoted_at{};
  Offset horizon = 0;  // the price anticipates the splits up to this entry
  bool at_bound = false;
};
BOOST_DESCRIBE_STRUCT(PastPrice, (), (used_at, price, quoted_at, horizon, at_bound))

struct PastPriceSeries {
  std::vector<PastPrice> points{};  // ascending

  void add(const PastPrice& point);
  // Sets the price for the time before the first valuation that knew one. Only the first call counts, so that a booking and its
  // reversal get the same price.
  void start_with(Price price);
  void convert(const PositionsConverted& split, Offset entry);
  // Before the first point, it returns that one.
  PastPrice at(Time time) const;
};
BOOST_DESCRIBE_STRUCT(PastPriceSeries, (), (points))

}  // namespace tally
