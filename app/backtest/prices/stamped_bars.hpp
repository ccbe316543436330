// The bars of a price file with their original timestamps. They are used to infer the meaning of a signal file's timestamps.
#pragma once

#include "app/backtest/config/config.hpp"
#include "files/bar_rows.hpp"
#include "files/signals/signal_file.hpp"

namespace tally::backtest {

struct StampedBar {
  std::int64_t stamp_ns = 0, local_ns = 0;
  bars::Bucket span;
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
  // The share of the signals during bars that have a bar's timestamp.
  double share_at_timestamps(std::span<const SignalFileRow> signals) const;
  // Whether each signal is at a bar's close, and several of those closes end a session, so that they start no bar.
  bool close_at_times_of(std::span<const SignalFileRow> signals) const;

 private:
  std::size_t count_before(std::int64_t stamp_ns) const;

  std::vector<StampedBar> rows_;
  bool are_dates_ = false;
};

}  // namespace tally::backtest
