// Reads a backtest's bars on a background thread, a few chunks ahead of the run.
#include "app/backtest/prices/read_ahead.hpp"

#include <algorithm>

namespace tally::backtest {

ReadAhead::ReadAhead(const Config& config, std::size_t chunk_bars)
    : thread_([this, &config, chunk_bars] { read(config, chunk_bars); }) {}

ReadAhead::~ReadAhead() { finish(); }

void ReadAhead::read(const Config& config, std::size_t chunk_bars) {
  constexpr std::size_t series_per_chunk = 64;  // with only a few bars of each series, the run would miss the CPU's cache
  chunk_bars *= std::max<std::size_t>(1, config.bars.size() / series_per_chunk);
  const bool parses = std::ranges::any_of(config.bars, [](const BarSource& bars) { return !bars.file.empty() && !bars.held; });
  std::exception_ptr error;
  try {
    MarketFeed feed(config);
    {
      const std::lock_guard lock(mutex_);
      history_ = feed.history();
    }
    for (MarketChunk chunk; feed.next(chunk, chunk_bars);) {
      if (!parses) chunk.find_closes();  // if this thread parses files, it is the bottleneck and leaves this to the run
      if (!hand_over(chunk)) break;
    }
    unpriced_rows_ = feed.left_out();
  } catch (...) {
    error = std::current_exception();
  }
  const std::lock_guard lock(mutex_);
  error_ = error;
  ended_ = true;
  changed_.notify_all();
}

// Returns false once the consumer has stopped.
bool ReadAhead::hand_over(MarketChunk& chunk) {
  std::unique_lock lock(mutex_);
  bars_ready_ += chunk.bars.size();
  ready_.push_back(std::exchange(chunk, std::exchange(spare_, {})));
  changed_.notify_all();
  changed_.wait(lock, [this] { return stopped_ || bars_ready_ < bars_ahead_max; });
  return !stopped_;
}

std::shared_ptr<const std::vector<MarketChunk>> ReadAhead::history() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return history_ || ended_; });
  if (!history_) std::rethrow_exception(error_);
  return history_;
}

bool ReadAhead::next(MarketChunk& chunk) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return !ready_.empty() || ended_; });
  if (ready_.empty() && error_) std::rethrow_exception(error_);
  if (ready_.empty()) return false;
  spare_ = std::exchange(chunk, std::move(ready_.front()));
  ready_.pop_front();
  bars_ready_ -= chunk.bars.size();
  changed_.notify_all();
  return true;
}

std::uint64_t ReadAhead::finish() {
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    changed_.notify_all();
  }
  if (thread_.joinable()) thread_.join();
  return unpriced_rows_;
}

}  // namespace tally::backtest
