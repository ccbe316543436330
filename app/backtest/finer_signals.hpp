// Signals that lie between the timestamps of their bars, such as daily signals on weekly bars.
//
// They cannot be joined by row, so their fills depend on when each bar really starts. Only times are used, never prices.
#pragma once

#include "app/backtest/stamped_bars.hpp"

namespace tally::backtest {

class FinerSignals {
 public:
  // Whether the bars may start earlier than they were read, because their timestamps are their ends.
  enum class Doubt { none, slight, serious };

  // `rows` are all signals of one product, in time order. `grid_ns` is their distance, or 0 if they are irregular.
  // `stamp` is that of their source. `rows` and `bars` must outlive this object.
  FinerSignals(std::span<const SignalFileRow> rows, std::int64_t grid_ns, std::string_view stamp, const StampedBars& bars);

  Doubt doubt() const;
  // Whether they are intraday signals on daily or longer bars. The backtest moves such bars to the days of UTC.
  bool move_with_bars() const { return move_with_bars_; }
  // The time at which such a signal acts: before the first bar that starts when it is known.
  Time moved_time_of(const SignalFileRow& row) const;
  // Whether two signals that act at these times wait for the same open, so that only the later one counts.
  bool is_superseded(Time earlier, Time later) const;

 private:
  void find_starts();
  std::int64_t end_of(std::size_t bar) const;
  bool has_signal_in(std::int64_t from_ns, std::int64_t until_ns) const;
  bool has_signal_between_stamps() const;
  bool has_signal_after_last_day() const;
  bool span_the_bars() const;
  bool precede_the_bars() const;

  std::span<const StampedBar> bars_;
  std::vector<std::int64_t> times_;   // of the signals; noon for a date
  std::vector<std::int64_t> starts_;  // of the bars, in real time
  std::int64_t step_ns_ = 0;          // the usual distance of the bars
  std::int64_t delay_ns_ = 0;         // from a signal's time until it is known
  bool bars_are_dates_ = false, are_intraday_ = false, move_with_bars_ = false, has_sessions_ = false;
  bool are_labels_ = false;  // their source's stamp is "open". Other signals are never moved or dropped
  bool are_finer_ = false;   // some are less than a bar apart
  bool are_dense_ = false;   // and on a regular grid
  bool are_series_ = false;  // computed from shorter bars, unlike a log of events
};

}  // namespace tally::backtest
