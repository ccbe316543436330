// The broker's history for one warm-up. It is fetched in the background, in up to four rounds:
//   1. bars of the anchor's length, or daily bars for a longer anchor;
//   2. bars of the live length, if the broker does not have those;
//   3. earlier bars, if the market was closed for much of the time;
//   4. the shorter live bars of the unfinished anchor bar.
#pragma once

#include "node/strategies/warm_up_bars.hpp"
#include "node/venue/history_download.hpp"

namespace tally {

// Adds the bars of `other` that lie before or after `series`. Both are of one product, and ascending.
void extend_series(std::vector<BarObserved>& series, std::span<const BarObserved> other);

class WarmUpDownload {
 public:
  WarmUpDownload(std::shared_ptr<BarTape> tape, WarmUpRequest request, Time now);

  // Starts the next round if the last one has ended. Returns true once all have.
  bool poll();
  const std::map<ProductId, HistoryReply>& replies() const { return replies_; }
  Time started_at() const { return started_at_; }

 private:
  enum class Round : std::uint8_t { anchor, live_length, earlier, unfinished, done };

  std::optional<BarQuery> query_for(ProductId product);
  void take_replies();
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
