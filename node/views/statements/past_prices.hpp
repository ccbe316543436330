// The prices and exchange rates that past valuations used. A position that is corrected later is valued at these.
#pragma once

#include "node/views/statements/valuation_prices.hpp"

namespace tally {

// A longer series is thinned, more so with age. Points at period boundaries are always kept.
inline constexpr std::size_t past_prices_max = 1'024;

struct PastPrice {
  Time used_at{INT64_MIN};  // the price applies from this time until the next point
  Price price{};            // adjusted for later splits
  Time quoted_at{};
  Offset horizon = 0;     // the price anticipates the splits up to this entry
  bool at_bound = false;  // used at a period boundary
};
BOOST_DESCRIBE_STRUCT(PastPrice, (), (used_at, price, quoted_at, horizon, at_bound))

struct PastPriceSeries {
  std::vector<PastPrice> points{};  // in time order

  void add(const PastPrice& point);
  // Sets the price for the time before the first recorded point. Only the first call has an effect, so that a booking and its
  // reversal get the same price.
  void start_with(Price price);
  void convert(const PositionsConverted& split, Offset entry);
  // Returns the point in effect at `time`, or the first point if `time` is earlier.
  PastPrice at(Time time) const;
};
BOOST_DESCRIBE_STRUCT(PastPriceSeries, (), (points))

}  // namespace tally
