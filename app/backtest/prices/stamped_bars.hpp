// The bars of a price file with their original timestamps. They are used to infer the meaning of a signal file's timestamps.
#pragma once

#include "app/backtest/config/config.hpp"
#include "files/bar_rows.hpp"
#include "files/signals/signal_file.hpp"

namespace tally::backtest {

struct StampedBar {
  std::int64_t stamp_ns = 0, local_ns = 0;
  bars::Bucket span;
  double open = 0, close = 0;
};

// Every `signals` argument holds the signals of one product, in time order.
class StampedBars {
 public:
  StampedBars() = default;
  StampedBars(const BarSource& source, std::int64_t length_ns);  // empty for synthetic bars, tapes and pipes

  std::span<const StampedBar> rows() const { return rows_; }
  bool are_dates() const { return are_dates_; }

  // Whether there are signals within the bars' range, and each has the timestamp of a bar.
  bool contain_timestamps_of(std::span<const SignalFileRow> signals) const;
  // Whether the signals match consecutive bars one to one, by timestamp or date.
  bool match_one_to_one(std::span<const SignalFileRow> signals) const;
  // Tests for look-ahead bias. True if at least four in five direction changes agree with the price move in the following period
  // (or four in five oppose it), and neither chance nor a trend explains that. It needs at least 25 changes.
  bool detect_look_ahead(std::span<const SignalFileRow> signals, std::int64_t period_ns) const;

 private:
  std::size_t count_before(std::int64_t stamp_ns) const;
  int sign_of_move(std::size_t first, std::size_t end) const;

  std::vector<StampedBar> rows_;
  bool are_dates_ = false;
};

}  // namespace tally::backtest
