// The most recent bar closes that a strategy has received, used to find the price at which it decided on an entry.
//
// An intent may appear several bars after the bar that caused it. A resampled bar may be complete only when the next bar arrives,
// and a restarted program responds late.
#pragma once

#include <deque>
#include <map>
#include <ranges>

#include "messages/message.hpp"

namespace tally {

class RecentCloses {
 public:
  static constexpr std::size_t closes_max = 16;  // for each product

  // `role` is the product that the strategy sees. For a futures contract's bar, that is the underlying.
  void take(ProductId role, const BarObserved& bar) {
    std::deque<Close>& closes = closes_[role];
    if (!closes.empty() && bar.closed_at < closes.back().at) return;
    if (closes.size() == closes_max) closes.pop_front();
    closes.push_back({bar.product, bar.close, bar.closed_at});
  }

  // Returns the last close at or before `at`, or nullopt if none is retained.
  std::optional<MarkCaptured> as_of(ProductId role, Time at) const {
    if (const auto found = closes_.find(role); found != closes_.end())
      for (const Close& close : std::views::reverse(found->second))
        if (close.at <= at) return MarkCaptured{close.product, close.price, {}, close.at, {}};
    return std::nullopt;
  }

 private:
  struct Close {
    ProductId product;
    Price price;
    Time at;
  };

  std::map<ProductId, std::deque<Close>> closes_;
};

// Appends a SignalPriced event if `signal` has a stop ratio, is not a roll, and `close` is a price of its product.
inline void add_signal_price(SendSignal signal, const std::optional<MarkCaptured>& close, std::vector<Message>& messages) {
  if (close && close->product == signal.product && signal.stop_loss_ratio && !signal.roll)
    messages.emplace_back(SignalPriced{signal.key, signal.source, signal.product, close->price, close->at});
}

}  // namespace tally
