// Aggregation of one product's recorded market data (a tape) into trade, mid, bid and ask bars.
#pragma once

#include <algorithm>
#include <map>
#include <optional>

#include "market/market_data/tick_feed.hpp"
#include "messages/message.hpp"

namespace tally {

// Bars of one length, built from ticks or shorter bars that may come in any order.
class BucketedBars {
 public:
  explicit BucketedBars(std::int64_t length_ns) : length_ns_(length_ns) {}

  void add(Time at, Price price, Quantity size) { add({{}, price, price, price, price, size, at, at}); }
  void add(const BarObserved& part) {
    const std::int64_t start = part.opened_at.ns - (part.opened_at.ns % length_ns_ + length_ns_) % length_ns_;
    const auto [place, is_new] = buckets_.try_emplace(start, part);
    if (is_new) return;
    BarObserved& bar = place->second;
    if (part.opened_at < bar.opened_at) {
      bar.open = part.open;
      bar.opened_at = part.opened_at;
    }
    if (part.closed_at >= bar.closed_at) {
      bar.close = part.close;
      bar.closed_at = part.closed_at;
    }
    bar.high = std::max(bar.high, part.high);
    bar.low = std::min(bar.low, part.low);
    bar.volume += part.volume;
  }

  std::vector<BarObserved> bars(ProductId product) const {
    std::vector<BarObserved> all;
    all.reserve(buckets_.size());
    for (const auto& [start, bar] : buckets_)
      all.push_back({product, bar.open, bar.high, bar.low, bar.close, bar.volume, Time{start}, Time{start + length_ns_}});
    return all;
  }

  void forget_before(Time time) { buckets_.erase(buckets_.begin(), buckets_.lower_bound(time.ns)); }

 private:
  std::int64_t length_ns_;
  std::map<std::int64_t, BarObserved> buckets_;  // keyed by start time. Each bar spans from its first to its last input
};

// Collects one product's ticks and bars from the records of a tape.
class TapeSeries {
 public:
  TapeSeries(ProductId symbol, std::int64_t length_ns, bool negative_prices)
      : symbol_(symbol),
        length_ns_(length_ns),
        negative_prices_(negative_prices),
        feed_(market::TickFeed::stale_after_default_ns, negative_prices) {}

  void add_record(const Message& message) {
    if (const auto* bar = get_if<MarketBar>(&message); bar && bar->product == symbol_) add_record(*bar);
    if (const auto* trade = get_if<TradeTick>(&message); trade && trade->product == symbol_ && feed_.take(*trade))
      ticks(BarOf::trades).add(trade->at, trade->price, trade->size);
    if (const auto* quote = get_if<QuoteTick>(&message); quote && quote->product == symbol_) add_record(*quote);
    const auto* report = get_if<FeedReported>(&message);
    if (!report || (!report->product.empty() && report->product != symbol_)) return;
    if (report->event == FeedEvent::started || report->event == FeedEvent::disconnected) feed_.restart();
  }

  // Builds bars from the longest recorded bars whose length divides length_ns(), or from ticks if there are none.
  std::vector<BarObserved> bars(BarOf of) {
    for (auto series = recorded_.rbegin(); series != recorded_.rend(); ++series) {
      if (series->first.first != of) continue;
      BucketedBars combined(length_ns_);
      for (const auto& [opened_at, bar] : series->second) combined.add(bar);
      return combined.bars(symbol_);
    }
    return ticks(of).bars(symbol_);
  }

  std::int64_t length_ns() const { return length_ns_; }
  // Drops the bars that opened before `time`.
  void forget_before(Time time) {
    for (auto& [of, buckets] : ticks_) buckets.forget_before(time);
    for (auto& [kind, parts] : recorded_) parts.erase(parts.begin(), parts.lower_bound(time));
  }

 private:
  BucketedBars& ticks(BarOf of) { return ticks_.try_emplace(of, length_ns_).first->second; }

  // A bar that is recorded again replaces the earlier record. An invalid bar is skipped, as in live trading.
  void add_record(const MarketBar& bar) {
    const std::int64_t length_ns = bar.closed_at - bar.opened_at;
    const bool is_valid = bar.low <= std::min(bar.open, bar.close) && bar.high >= std::max(bar.open, bar.close) &&
                          (negative_prices_ || bar.low > Price{}) && bar.volume >= Quantity{};
    if (!bar.final || !is_valid || length_ns <= 0 || length_ns_ % length_ns != 0) return;
    recorded_[{bar.of, length_ns}][bar.opened_at] = {symbol_,   bar.open,   bar.high,      bar.low,
                                                     bar.close, bar.volume, bar.opened_at, bar.closed_at};
  }

  void add_record(const QuoteTick& quote) {
    const std::optional<Price> mid = feed_.take(quote) ? feed_.mid() : std::nullopt;
    if (!mid || !feed_.bid() || !feed_.ask()) return;
    const Time at = quote.at == Time{} ? quote.received_at : quote.at;
    ticks(BarOf::middle).add(at, *mid, {});
    ticks(BarOf::bid).add(at, feed_.bid()->price, {});
    ticks(BarOf::ask).add(at, feed_.ask()->price, {});
  }

  ProductId symbol_;
  std::int64_t length_ns_;
  bool negative_prices_;
  market::TickFeed feed_;
  std::map<BarOf, BucketedBars> ticks_;
  std::map<std::pair<BarOf, std::int64_t>, std::map<Time, BarObserved>> recorded_;  // by kind and length, then by opening time
};

inline std::optional<QuoteBar> quote_bar_at(const std::vector<BarObserved>& side, Time closed_at) {
  const auto bar = std::ranges::lower_bound(side, closed_at, {}, &BarObserved::closed_at);
  if (bar == side.end() || bar->closed_at != closed_at) return std::nullopt;
  return QuoteBar{bar->open, bar->high, bar->low, bar->close};
}

}  // namespace tally
