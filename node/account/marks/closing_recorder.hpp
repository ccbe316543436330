// Records each day's closing prices (marks) in the account's journal, on a worker thread.
//
// It continues after the last recorded day, or else after the last closed accounting period. Bars come from the venue's recording
// (the tape), and from the broker's history if the tape begins too late. Before recording a day, it waits a bounded time for the
// day's last bars and for a running reconciliation.
#pragma once

#include "node/core/worker.hpp"
#include "node/account/marks/daily_closes.hpp"
#include "node/account/marks/mark_ports.hpp"
#include "node/venue/history_download.hpp"

namespace tally {

class ClosingRecorder {
 public:
  explicit ClosingRecorder(const MarkPorts& ports) : ports_(ports) {}  // `ports` outlives it
  ~ClosingRecorder() { stop(); }
  ClosingRecorder(const ClosingRecorder&) = delete;
  ClosingRecorder& operator=(const ClosingRecorder&) = delete;

  // `pending_days` holds the ends of the days whose closing marks the treasury was waiting for when the node started.
  void start(Time last_period_end, const std::set<Time>& pending_days);
  void stop();

  void add_pending_day(Time day_end);
  void set_reconciling(bool reconciling);
  // If the treasury is waiting for closing marks, records the days that are complete. A new position is then sized after those
  // days' fees.
  void flush(std::chrono::milliseconds timeout);

 private:
  void step(Time last_period_end);
  void start_over();
  void load(Time last_period_end);
  void record_due_days();
  Time next_day_end();
  bool read_bars();
  bool download_missing_days();
  bool has_all_bars(Time day_end) const;
  bool record(Time day_end);

  const MarkPorts& ports_;
  bool started_ = false;
  std::atomic<bool> reconciling_{true};

  std::mutex mutex_;  // guards pending_days_
  std::set<Time> pending_days_;

  // Accessed only by the worker thread.
  std::optional<DailyCloses> closes_;
  std::uint64_t generation_ = 0;  // the tape's generation at the last read
  Offset next_tape_offset_ = 0;   // the next tape offset to read, or 0 if not located yet
  std::map<ProductId, Time> first_bars_;
  std::optional<HistoryDownload> download_;
  bool downloaded_ = false;
  Time last_pass_{};
  std::int64_t waited_ns_ = 0;            // time since a day became due, excluding system suspend
  std::int64_t waited_caught_up_ns_ = 0;  // the part of waited_ns_ during which the bar feed was caught up
  Worker worker_;
};

}  // namespace tally
