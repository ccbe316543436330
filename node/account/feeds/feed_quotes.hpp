// The bids and asks of a feed's bars, for a simulated venue. They are built as in a backtest over the feed's recording (its
// tape).
#pragma once

#include <span>

#include "market/bars/timeframe.hpp"
#include "node/config/feed_setting.hpp"
#include "node/account/feeds/tape_series.hpp"

namespace tally {

class FeedQuotes {
 public:
  static constexpr std::int64_t bars_kept = 1'024;  // bounds the quotes kept for a product that receives no bars

  explicit FeedQuotes(const FeedSetting& setting) {
    for (const FeedProduct& one : setting.products)
      series_.try_emplace(one.product, one.seen_as, bars::bar_length_of(one.bars), one.negative_prices);
  }

  void take(const Message& record, Time received_at) {
    if (std::holds_alternative<DepthUpdate>(record)) return;
    for (auto& [product, series] : series_) {
      series.add_record(record);
      series.forget_before(received_at + -bars_kept * series.length_ns());
    }
  }

  // Returns a quote for each bar of `step` that has both a bid and an ask, and discards older quotes.
  std::vector<BarQuoted> of(std::span<const BarObserved> step) {
    std::vector<BarQuoted> quotes;
    for (const BarObserved& bar : step) {
      TapeSeries& series = series_.at(bar.product);
      series.forget_before(bar.opened_at);
      const auto bid = quote_bar_at(series.bars(BarOf::bid), bar.closed_at);
      const auto ask = quote_bar_at(series.bars(BarOf::ask), bar.closed_at);
      if (bid && ask) quotes.push_back({bar.product, *bid, *ask, bar.closed_at});
    }
    return quotes;
  }

 private:
  std::map<ProductId, TapeSeries> series_;
};

}  // namespace tally
