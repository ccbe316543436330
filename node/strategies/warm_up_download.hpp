// A background download of the broker's history for one warm-up. The "anchor" is the strategy's base timeframe. There are up to
// four rounds:
// 1. Bars of the anchor's length, or daily bars for a longer anchor.
// 2. Bars of the live feed's length, if round 1 returned none.
// 3. Earlier bars, if the market was closed for much of the time.
// 4. The shorter live bars that make up the unfinished anchor bar.
#pragma once

#include "node/strategies/warm_up_bars.hpp"
#include "node/venue/history_download.hpp"

namespace tally {

// Adds the bars of `other` that precede or follow `series`. Both must be of one product and in time order.
void extend_series(std::vector<BarObserved>& series, std::span<const BarObserved> other);

class WarmUpDownload {
 public:
  WarmUpDownload(std::shared_ptr<BarTape> tape, WarmUpRequest request, Time now);

  // Starts the next round if the last one has ended. Returns true once all have.
  bool poll();
  const std::map<ProductId, HistoryReply>& replies() const { return replies_; }
  Time started_at() const { return started_at_; }

 private:
  enum class Round : std::uint8_t { anchor, live_interval, earlier, unfinished, done };

  std::optional<BarQuery> query_for(ProductId product);
  void merge_replies();
  Time before_end(std::int64_t span_ns) const { return Time{std::max<std::int64_t>(0, request_.until.ns - span_ns)}; }

  std::shared_ptr<BarTape> tape_;
  WarmUpRequest request_;
  Time started_at_;
  std::int64_t anchor_ns_;
  std::string live_interval_;
  Round round_ = Round::anchor;
  std::map<ProductId, std::string> intervals_;
  std::map<ProductId, HistoryReply> replies_;
  std::vector<BarQuery> queries_;
  std::optional<HistoryDownload> download_;
};

}  // namespace tally
