// Keeps a simulated venue with the fill model same_close from filling a post-split order at a pre-split price.
//
// A stock split takes effect at the instant at which a bar closes. An order sent after the split at the same instant is in new
// shares, and must not trade at that close. The venue does not model splits, so the order is delayed by one nanosecond.
#pragma once

#include <map>

#include "messages/message.hpp"

namespace tally::backtest {

class SameCloseGuard {
 public:
  void take(const Message& event) {
    const auto* converted = get_if<PositionsConverted>(&event);
    if (converted && (converted->kind == FactKind::split || converted->kind == FactKind::spin_off))
      converted_at_[converted->product] = converted->effective_at;
  }

  void delay(Message& request) const {
    auto* order = get_if<OrderCommanded>(&request);
    const auto converted = order ? converted_at_.find(order->batch.product) : converted_at_.end();
    if (order && converted != converted_at_.end() && converted->second == order->commanded_at)
      order->commanded_at = order->commanded_at + 1;
  }

 private:
  std::map<ProductId, Time> converted_at_;
};

}  // namespace tally::backtest
