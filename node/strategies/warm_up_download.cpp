// Downloads the broker's history for a strategy's warm-up, in up to four rounds:
// 1. Bars of the strategy's base timeframe (its anchor), or daily bars if that timeframe is longer.
// 2. Bars of the live feed's interval, if round 1 returned none.
// 3. Older bars, if the market was closed for much of the time.
// 4. The shorter bars that make up the current, unfinished base bar.
#include "node/strategies/warm_up_download.hpp"

#include <algorithm>

namespace tally {
namespace {

Time middle_of_bar(const BarObserved& bar) { return bar.opened_at + (bar.closed_at - bar.opened_at) / 2; }

bool is_fraction_of(const std::string& interval, std::int64_t length_ns) {
  try {
    const std::int64_t part = bars::bar_length_of(interval);
    return part < length_ns && length_ns % part == 0;
  } catch (const bars::TimeframeError&) {
    return false;
  }
}

}  // namespace

// Compares bar midpoints, because data sources start their days at different hours.
void extend_series(std::vector<BarObserved>& series, std::span<const BarObserved> other) {
  if (series.empty()) return series.assign(other.begin(), other.end());
  const Time first = series.front().opened_at, last = series.back().closed_at;
  std::vector<BarObserved> earlier;
  for (const BarObserved& bar : other) {
    if (middle_of_bar(bar) < first) earlier.push_back(bar);
    if (middle_of_bar(bar) > last) series.push_back(bar);
  }
  series.insert(series.begin(), earlier.begin(), earlier.end());
}

WarmUpDownload::WarmUpDownload(std::shared_ptr<BarTape> tape, WarmUpRequest request, Time now)
    : tape_(std::move(tape)),
      request_(std::move(request)),
      started_at_(now),
      anchor_ns_(bars::bar_length_of(request_.anchor)),
      live_interval_(tape_->progress().interval) {}

bool WarmUpDownload::poll() {
  for (; round_ != Round::done; round_ = static_cast<Round>(static_cast<int>(round_) + 1)) {
    if (!download_) {
      for (const ProductId product : request_.products)
        if (auto query = query_for(product); query && query->from < query->to) queries_.push_back(*std::move(query));
      if (queries_.empty()) continue;
      download_.emplace(tape_, queries_);
    }
    if (!download_->done()) return false;
    merge_replies();
  }
  return true;
}

// The span is widened by 3/2, or by 6 if intraday bars fall short, because a stock exchange is open on about two thirds of all
// days and for a sixth of all hours.
std::optional<BarQuery> WarmUpDownload::query_for(ProductId product) {
  constexpr std::int64_t long_weekend_ns = 5 * ns_per_day;
  const bool is_intraday = anchor_ns_ < ns_per_day, has_shorter_bars = is_fraction_of(live_interval_, anchor_ns_);
  const Time first = before_end(request_.span_ns / 2 * 3 + (is_intraday ? 0 : long_weekend_ns));
  const HistoryReply& reply = replies_.try_emplace(product, HistoryReply{QueryStatus::ok, ""}).first->second;
  std::string& interval = intervals_[product];
  switch (round_) {
    case Round::anchor:
      if (request_.span_ns == 0) break;
      interval = is_intraday ? request_.anchor : "1d";
      return BarQuery{product, interval, first, request_.until, true};
    case Round::live_interval:
      if (request_.span_ns == 0 || !has_shorter_bars || interval == live_interval_) break;
      if (!reply.bars.empty() || reply.status == QueryStatus::try_again) break;
      interval = live_interval_;
      return BarQuery{product, interval, first, request_.until, true};
    case Round::earlier:
      if (request_.span_ns == 0 || !is_intraday || reply.status != QueryStatus::ok) break;
      if (std::ssize(reply.bars) * bars::bar_length_of(interval) >= request_.span_ns) break;
      return BarQuery{product, interval, before_end(6 * request_.span_ns + long_weekend_ns), first, true};
    case Round::unfinished:
      if (!has_shorter_bars || interval == live_interval_ || reply.status != QueryStatus::ok) break;
      return BarQuery{product, live_interval_,
                      std::max(before_end(2 * anchor_ns_), reply.bars.empty() ? Time{} : reply.bars.back().closed_at),
                      request_.until, true};
    case Round::done:
      break;
  }
  return std::nullopt;
}

void WarmUpDownload::merge_replies() {
  for (std::size_t i = 0; i < queries_.size(); ++i) {
    const HistoryReply& part = download_->replies()[i];
    HistoryReply& merged = replies_[queries_[i].product];
    if (!part.error.empty() || merged.status != QueryStatus::ok) merged.error = part.error;
    merged.status = part.status;
    if (part.status != QueryStatus::ok) continue;  // a partial download would leave a gap
    merged.adjusted = merged.adjusted || part.adjusted;
    extend_series(merged.bars, part.bars);
    std::erase_if(merged.bars, [&](const BarObserved& bar) { return bar.closed_at > request_.until; });
  }
  queries_.clear();
  download_.reset();
}

}  // namespace tally
