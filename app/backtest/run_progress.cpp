// The progress display of a backtest or a sweep. It appears only after a delay, unless the user requested it.
#include "app/backtest/run_progress.hpp"

#include <algorithm>

namespace tally::backtest {

RunProgress::RunProgress(Options options, std::function<std::size_t()> total, const char* unit, Clock::time_point now)
    : options_(options), count_total_(std::move(total)), unit_(unit), began_(now), printed_(now) {}

void RunProgress::reached(std::size_t done, Clock::time_point now) {
  constexpr std::chrono::seconds bar_delay{1}, line_interval{10};
  const bool is_due = options_.terminal ? now - began_ >= bar_delay : !options_.json && now - printed_ >= line_interval;
  if (!is_due && !options_.requested) return;
  if (!display_) {
    total_ = count_total_();
    display_.emplace(options_.out, options_.terminal, total_, unit_, 100).measure_from(began_);
  }
  display_->reached(std::min(done, total_));
  printed_ = now;
}

void RunProgress::finish() {
  if (display_) display_->finish();
}

}  // namespace tally::backtest
