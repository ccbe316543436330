// Timing of signals that fall between the timestamps of their bars, such as daily signals on weekly bars.
//
// Such signals cannot be matched to bars by timestamp, so their fills depend on when each bar really starts. This class infers
// that from times only, never from prices.
#pragma once

#include "app/backtest/prices/stamped_bars.hpp"

namespace tally::backtest {

class FinerSignals {
 public:
  // How likely it is that the bars' timestamps mark their ends. The bars would then start earlier than assumed (look-ahead).
  enum class LookAheadRisk { none, slight, serious };

  // `rows` are all signals of one product, in time order. `signal_interval_ns` is their interval, or 0 if they are irregular.
  // `stamp` is the signal file's setting: "open", "end" or empty. `rows` and `bars` must outlive this object.
  FinerSignals(std::span<const SignalFileRow> rows, std::int64_t signal_interval_ns, std::string_view stamp,
               const StampedBars& bars);

  LookAheadRisk look_ahead_risk() const;
  // Whether these are intraday signals on daily or longer bars. The backtest aligns such bars to UTC days, so the signals must be
  // shifted with them.
  bool needs_utc_alignment() const { return needs_utc_alignment_; }
  // Returns the shifted time of such a signal. It takes effect before the first bar that starts once the signal is known.
  Time aligned_time_of(const SignalFileRow& row) const;
  // Whether two signals that act at these times wait for the same open, so that only the later one counts.
  bool is_superseded(Time earlier, Time later) const;

 private:
  void find_starts();
  std::int64_t end_of(std::size_t bar) const;
  bool has_signal_in(std::int64_t from_ns, std::int64_t until_ns) const;
  bool has_signal_between_stamps() const;
  bool has_signal_after_last_day() const;
  bool signals_fit_bar_range() const;
  bool signals_are_one_bar_early() const;

  std::span<const StampedBar> bars_;
  std::vector<std::int64_t> signal_times_;  // the signals' times; noon for a plain date
  std::vector<std::int64_t> bar_starts_;    // the bars' actual start times, before alignment to UTC days
  std::int64_t bar_interval_ns_ = 0;        // the typical interval between bars
  std::int64_t delay_ns_ = 0;               // the delay from a signal's timestamp until the signal is known
  bool bars_are_dates_ = false, signals_are_intraday_ = false, needs_utc_alignment_ = false, has_sessions_ = false;
  bool stamped_at_open_ = false;      // the signal file has `stamp: open`; otherwise signals are never shifted or dropped
  bool has_sub_bar_spacing_ = false;  // some signals are less than a bar apart
  bool has_regular_sub_bar_interval_ = false;  // the signals have a regular interval shorter than a bar
  bool from_shorter_bars_ = false;             // the signals were computed from shorter bars, and are not an event log
};

}  // namespace tally::backtest
