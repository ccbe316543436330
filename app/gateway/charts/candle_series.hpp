// The newest candles of one product and timeframe. They are built from the strategy's warm-up bars and the venue's whole tape
// (its recorded bars), so that indicators have the values that the strategy saw. Not thread-safe.
#pragma once

#include <deque>

#include "app/gateway/charts/chart_rows.hpp"
#include "app/gateway/charts/chart_warm_up.hpp"
#include "app/gateway/charts/strategy_indicators.hpp"

namespace tally {

class CandleSeries {
 public:
  static constexpr std::size_t candles_max = 10'000;

  // Without a timeframe, each bar is a candle. So is a bar that is longer than the timeframe.
  CandleSeries(ProductId product, const std::optional<bars::Timeframe>& timeframe, std::optional<StrategyIndicators> indicators,
               std::shared_ptr<const ChartHistory> history);

  // Reads the tape to its end, or until a candle opens after `to`. If the tape throws, the next call continues from there.
  void follow(BarTape& tape, std::optional<Time> to);
  // False if some of the requested candles were already dropped.
  bool can_serve(std::optional<Time> to, std::size_t count) const;
  // The last `count` candles that closed no later than `to`.
  CandleChart chart(std::optional<Time> to, std::size_t count) const;

 private:
  struct StoredCandle {
    bars::CoarserBar<Price, Quantity> bar;
    std::vector<double> values{};  // the indicators at its close
  };

  bool read_next_batch(BarTape& tape);
  void process_warm_up_bar(const StrategyIndicators::Visit& annotate);
  void process_recorded_bar(const StrategyIndicators::Visit& annotate);
  void add_to_candles(const BarObserved& bar);
  std::size_t count_closed_by(std::optional<Time> to) const;

  ProductId product_;
  std::optional<bars::Timeframe> timeframe_;
  std::optional<bars::Resampler<Price, Quantity>> resampler_;
  std::optional<StrategyIndicators> indicators_;
  std::shared_ptr<const ChartHistory> warm_up_;  // not null; empty without indicators
  std::size_t next_warm_up_bar_ = 0;
  bool is_finer_than_strategy_ = false;   // the chart's timeframe is shorter than the strategy's base timeframe
  std::deque<BarObserved> pending_bars_;  // bars that were read from the tape but not processed yet
  std::deque<StoredCandle> candles_;
  bool has_dropped_candles_ = false;
  Time last_close_;
  Offset next_offset_ = 1;
  EntryPtr last_entry_;  // the last entry read from the tape
};

}  // namespace tally
