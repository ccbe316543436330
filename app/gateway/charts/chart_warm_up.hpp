// Loads the bars on which a strategy version warmed up. They are not journaled, so a chart fetches them again from the same
// sources. Not thread-safe.
//
// They are missing while the broker is unreachable, and differ if the broker has revised them.
#pragma once

#include <atomic>
#include <filesystem>

#include "actors/rules/tables/split_history.hpp"
#include "node/strategies/warm_up_sources.hpp"

namespace tally {

struct ChartHistory {
  std::vector<BarObserved> bars{};  // for all of the strategy's products, in time order
  Time until{};                     // the end of the warm-up. Later bars come from the venue's recording (the tape).
  std::int64_t anchor_ns = 0;       // the strategy's base timeframe
};

class ChartWarmUp {
 public:
  ChartWarmUp(std::filesystem::path data, Symbol account, StrategyVersionAdopted version,
              const std::map<ProductId, SplitHistory>& splits);

  // Returns whether history() has changed. Only the first call waits for the broker, and not for long, so that the chart works
  // during an outage. Later calls continue or repeat the download.
  bool update(BarTape& tape, const std::atomic<bool>& cancelled);
  std::shared_ptr<const ChartHistory> history() const { return history_; }

 private:
  using Clock = std::chrono::steady_clock;

  void start(BarTape& tape);

  std::filesystem::path data_;
  Symbol account_;
  StrategyVersionAdopted version_;
  ActionLog splits_;
  WarmUpRequest request_;
  std::optional<WarmUpSources> sources_;
  Clock::time_point waits_until_, next_attempt_at_;
  std::shared_ptr<const ChartHistory> history_ = std::make_shared<ChartHistory>();
};

}  // namespace tally
