// The prices at which the account may value each product. It knows a feed price only once an input has recorded it, and may use a
// later fill's price instead. A check that depends on a valuation therefore works with a range.
#pragma once

#include <map>

#include "tests/system/account_simulation/scenario.hpp"

namespace tally::account_simulation {

template <class Number>
struct Bounds {
  Number low{};
  Number high{};

  void include(Number value) {
    low = std::min(low, value);
    high = std::max(high, value);
  }
};
using PriceBounds = std::map<ProductId, Bounds<Price>>;

class RecordedPrices {
 public:
  // Call with every journal event, before the checks that read the prices.
  void on_event(const Message& event);

  // A product is missing until its first price.
  const PriceBounds& current() const { return current_; }
  // Also includes the prices from before a jump, which the account keeps using on the live clock until the jump is confirmed.
  PriceBounds with_prices_before_jumps() const;

 private:
  void add(ProductId product, Price price);
  void on_mark(ProductId product, Price price, Time at);
  void on_conversion(const PositionsConverted& converted);

  PriceBounds current_;
  PriceBounds jumps_;
  std::map<ProductId, Time> marked_at_;
  bool has_live_clock_ = false;
};

}  // namespace tally::account_simulation
