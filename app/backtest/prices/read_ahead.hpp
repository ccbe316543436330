// A MarketFeed that reads on a thread of its own, a few chunks ahead of its consumer.
//
// The consumer gets the same chunks and errors, in the same order. The configuration's callbacks for notes run on the reading
// thread until finish() has returned.
#pragma once

#include <condition_variable>
#include <deque>
#include <exception>
#include <mutex>
#include <thread>

#include "app/backtest/prices/market_feed.hpp"

namespace tally::backtest {

class ReadAhead {
 public:
  // `config` outlives this object, and does not change.
  ReadAhead(const Config& config, std::size_t chunk_bars);
  ~ReadAhead();
  ReadAhead(const ReadAhead&) = delete;
  ReadAhead& operator=(const ReadAhead&) = delete;

  // These two behave like the MarketFeed functions of the same names.
  std::shared_ptr<const std::vector<MarketChunk>> history();
  bool next(MarketChunk& chunk);

  // Stops reading, and returns the number of rows without a price.
  std::uint64_t finish();

 private:
  static constexpr std::size_t bars_ahead_max = 16'384;  // more would not stay in the CPU's cache

  void read(const Config& config, std::size_t chunk_bars);
  bool hand_over(MarketChunk& chunk);

  std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<const std::vector<MarketChunk>> history_;
  std::deque<MarketChunk> ready_;
  std::size_t bars_ready_ = 0;
  MarketChunk spare_;  // a consumed chunk whose memory is reused
  std::exception_ptr error_;
  std::uint64_t unpriced_rows_ = 0;
  bool ended_ = false, stopped_ = false;
  std::thread thread_;
};

}  // namespace tally::backtest
