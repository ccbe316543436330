// Builds a price chart's candles by merging a strategy's warm-up bars with the venue's recorded bars (the tape).
#include "app/gateway/charts/candle_series.hpp"

#include <algorithm>

#include "strategy/indicators/number_text.hpp"

namespace tally {

CandleSeries::CandleSeries(ProductId product, const std::optional<bars::Timeframe>& timeframe,
                           std::optional<StrategyIndicators> indicators, std::shared_ptr<const ChartHistory> history)
    : product_(product), timeframe_(timeframe), indicators_(std::move(indicators)), warm_up_(std::move(history)) {
  if (!timeframe) return;
  resampler_.emplace(*timeframe);
  const bars::Bucket bucket = timeframe->bucket_of(0);
  is_finer_than_strategy_ = bucket.end - bucket.start < warm_up_->anchor_ns;
}

void CandleSeries::follow(BarTape& tape, std::optional<Time> to) {
  const StrategyIndicators::Visit annotate = [this](Time closed_at, const std::vector<double>& values) {
    const auto candle = std::find_if(candles_.rbegin(), candles_.rend(),
                                     [&](const StoredCandle& one) { return one.bar.bucket.start < closed_at.ns; });
    if (candle != candles_.rend()) candle->values = values;
  };
  const Offset end = tape.end().value_or(0);
  // The tape has changed, so start over. Bars that were already read are skipped by their timestamps.
  if (!still_holds(tape, last_entry_)) next_offset_ = 1;
  const std::vector<BarObserved>& warm_up_bars = warm_up_->bars;
  while (!to || candles_.empty() || candles_.back().bar.bucket.start <= to->ns) {
    if (pending_bars_.empty() && next_offset_ <= end && read_next_batch(tape)) continue;
    if (next_warm_up_bar_ < warm_up_bars.size() &&
        (pending_bars_.empty() || warm_up_bars[next_warm_up_bar_].closed_at <= pending_bars_.front().closed_at))
      process_warm_up_bar(annotate);
    else if (!pending_bars_.empty())
      process_recorded_bar(annotate);
    else
      return;
  }
}

bool CandleSeries::read_next_batch(BarTape& tape) {
  const BarTape::Piece piece = tape.read(next_offset_);
  if (piece.through < next_offset_) return false;
  next_offset_ = piece.through + 1;
  if (!piece.entries.empty()) last_entry_ = piece.entries.back();
  for (const EntryPtr& entry : piece.entries)
    for (const Event& event : entry->events)
      if (const auto* bar = get_if<BarObserved>(&event.body)) pending_bars_.push_back(*bar);
  return true;
}

void CandleSeries::process_warm_up_bar(const StrategyIndicators::Visit& annotate) {
  const BarObserved& bar = warm_up_->bars[next_warm_up_bar_++];
  if (bar.product == product_ && (!is_finer_than_strategy_ || bar.opened_at >= last_close_)) add_to_candles(bar);
  indicators_->add_bar(bar, annotate);
  if (next_warm_up_bar_ == warm_up_->bars.size()) indicators_->end_history(warm_up_->until, annotate);
}

// Warm-up bars replace the recorded bars of the same period. A chart with a shorter timeframe than the strategy's still takes its
// candles from the recorded bars.
void CandleSeries::process_recorded_bar(const StrategyIndicators::Visit& annotate) {
  const BarObserved& bar = pending_bars_.front();
  const bool is_replaced = next_warm_up_bar_ > 0 && bar.closed_at <= warm_up_->bars.back().closed_at;
  if (bar.product == product_ && (!is_replaced || is_finer_than_strategy_)) add_to_candles(bar);
  if (indicators_ && !is_replaced) indicators_->add_bar(bar, annotate);
  pending_bars_.pop_front();
}

void CandleSeries::add_to_candles(const BarObserved& bar) {
  if (bar.closed_at <= last_close_) return;  // late or repeated
  last_close_ = bar.closed_at;
  StoredCandle candle{{{bar.opened_at.ns, bar.closed_at.ns}, bar.open, bar.high, bar.low, bar.close, bar.volume}};
  if (timeframe_) {
    const std::int64_t length = bar.closed_at - bar.opened_at, middle = bar.opened_at.ns + length / 2;
    if (const bars::Bucket bucket = timeframe_->bucket_of(middle); length < bucket.end - bucket.start) {
      resampler_->add({middle, bar.open, bar.high, bar.low, bar.close, bar.volume});
      if (resampler_->open()) candle.bar = *resampler_->open();
    }
  }
  if (!candles_.empty() && candles_.back().bar.bucket.end >= candle.bar.bucket.end) {
    if (candles_.back().bar.bucket.start == candle.bar.bucket.start) candles_.back().bar = candle.bar;
    return;
  }
  candles_.push_back(std::move(candle));
  if (candles_.size() <= candles_max) return;
  candles_.pop_front();
  has_dropped_candles_ = true;
}

std::size_t CandleSeries::count_closed_by(std::optional<Time> to) const {
  if (!to || *to >= last_close_) return candles_.size();
  const auto later = std::ranges::upper_bound(candles_, to->ns, {}, [](const StoredCandle& one) { return one.bar.bucket.end; });
  return static_cast<std::size_t>(later - candles_.begin());
}

bool CandleSeries::can_serve(std::optional<Time> to, std::size_t count) const {
  return !has_dropped_candles_ || count_closed_by(to) >= count;
}

CandleChart CandleSeries::chart(std::optional<Time> to, std::size_t count) const {
  const std::size_t end = count_closed_by(to), begin = end - std::min(end, count);
  CandleChart chart{{}, indicators_ ? indicators_->names() : std::vector<std::string>(), has_dropped_candles_ || begin > 0};
  for (std::size_t i = begin; i < end; ++i) {
    const auto& [bar, values] = candles_[i];
    ChartCandle candle{{bar.bucket.start}, {bar.bucket.end}, bar.open, bar.high, bar.low, bar.close, bar.volume};
    for (std::size_t n = 0; n < values.size(); ++n)
      if (std::isfinite(values[n])) candle.indicators[chart.indicators[n]] = indicators::number_text(values[n]);
    chart.candles.push_back(std::move(candle));
  }
  return chart;
}

}  // namespace tally
