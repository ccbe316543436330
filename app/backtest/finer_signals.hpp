// Timing of signals that fall between the timestamps of their bars, such as daily signals on weekly bars.
//
// Such signals cannot be matched to bars by timestamp, so their fills depend on when each bar really starts. This class infers
// that from times only, never from prices.
#pragma once

#include "app/backtest/stamped_bars.hpp"

namespace tally::backtest {

class FinerSignals {
 public:
  // How likely it is that the bars' timestamps mark their ends. The bars would then start earlier than assumed (look-ahead).
  enum class Doubt { none, slight, serious };

  // `rows` are all signals of one product, in time order. `grid_ns` is their interval, or 0 if they are irregular.
  // `stamp` is the signal file's setting: "open", "end" or empty. `rows` and `bars` must outlive this object.
  FinerSignals(std::span<const SignalFileRow> rows, std::int64_t grid_ns, std::string_view stamp, const StampedBars& bars);

  Doubt doubt() const;
  // Whether these are intraday signals on daily or longer bars. The backtest aligns such bars to UTC days, so the signals must be
  // shifted with them.
  bool move_with_bars() const { return move_with_bars_; }
  // Returns the shifted time of such a signal. It takes effect before the first bar that starts once the signal is known.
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
  std::vector<std::int64_t> times_;   // the signals' times; noon for a plain date
  std::vector<std::int64_t> starts_;  // the bars' actual start times, before alignment to UTC days
  std::int64_t step_ns_ = 0;          // the typical interval between bars
  std::int64_t delay_ns_ = 0;         // the delay from a signal's timestamp until the signal is known
  bool bars_are_dates_ = false, are_intraday_ = false, move_with_bars_ = false, has_sessions_ = false;
  bool are_labels_ = false;  // `stamp` is "open"; otherwise signals are never shifted or dropped
  bool are_finer_ = false;   // some signals are less than a bar apart
  bool are_dense_ = false;   // the signals have a regular interval shorter than a bar
  bool are_series_ = false;  // the signals were computed from shorter bars, and are not an event log
};

}  // namespace tally::backtest
