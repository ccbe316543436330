// The newest candles of one product and timeframe, folded from the start of the venue's tape so that indicators have the values
// that the strategy saw. One thread at a time.
#pragma once

#include <deque>

#include "gateway/charts/chart_rows.hpp"
#include "gateway/charts/strategy_indicators.hpp"

namespace tally {

class CandleSeries {
 public:
  static constexpr std::size_t candles_max = 10'000;

  // Without a timeframe, each bar is a candle. So is a bar that is longer than the timeframe.
  CandleSeries(ProductId product, const std::optional<bars::Timeframe>& timeframe, std::optional<StrategyIndicators> indicators);

  // Reads the tape to its end, or until a candle opens after `to`. If the tape throws, the next call continues from there.
  void follow(BarTape& tape, std::optional<Time> to);
  // False if some of the requested candles were already dropped.
  bool can_serve(std::optional<Time> to, std::size_t count) const;
  // The last `count` candles that closed no later than `to`.
  CandleChart chart(std::optional<Time> to, std::size_t count) const;

 private:
  struct Kept {
    bars::CoarserBar<Price, Quantity> bar;
    std::vector<double> values{};
  };

  void take(const BarObserved& bar);
  std::size_t closed_by(std::optional<Time> to) const;

  ProductId product_;
  std::optional<bars::Timeframe> timeframe_;
  std::optional<bars::Resampler<Price, Quantity>> resampler_;
  std::optional<StrategyIndicators> indicators_;
  std::deque<Kept> candles_;
  bool dropped_ = false;
  Time last_close_;
  Offset next_ = 1;
  EntryPtr last_;  // that was read
};

}  // namespace tally
