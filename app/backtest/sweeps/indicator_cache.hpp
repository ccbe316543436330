// The indicator values that the runs of one sweep share.
//
// The first run that needs an indicator records its values, and later runs replay them. All runs must therefore get the same bars
// and corporate actions. A run computes an indicator itself if the cache is full, if another thread is still recording it, or if
// its input is an expression, which may depend on the parameters. Nothing is evicted, because a sweep cycles through its values.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <tuple>
#include <vector>

#include "strategy/engine/program.hpp"

namespace tally::backtest {

class IndicatorCache {
  // Strategy, role, timeframe, input, kind and parameters.
  using Key = std::tuple<std::size_t, std::uint32_t, std::string, strategy::Field, std::string_view, indicators::Parameters>;
  struct Recording {
    std::vector<std::vector<double>> outputs{};
    bool complete = false;
  };
  using Recordings = std::map<Key, Recording>;

 public:
  static constexpr std::size_t default_bytes_max = std::size_t{128} << 20;

  // `time_steps`: the maximum number of bars per indicator in a run, including the warm-up.
  explicit IndicatorCache(std::size_t time_steps, std::size_t bytes_max = default_bytes_max)
      : time_steps_(time_steps), bytes_left_(bytes_max) {}

  // One run's access to the cache. It must outlive the indicators that it returns. Several threads may each have one.
  class Lease {
   public:
    explicit Lease(IndicatorCache& cache) : cache_(cache) {}
    Lease(const Lease&) = delete;
    Lease& operator=(const Lease&) = delete;
    ~Lease();  // discards the recordings of a run that failed or was stopped

    // Returns null if the run must compute the indicator itself. The returned indicator does not support checkpoints.
    std::unique_ptr<indicators::Indicator> indicator(std::size_t strategy_index, const strategy::Program& program,
                                                     const strategy::Computed& computed);
    // Makes this run's recordings available to other runs. Call it after the run's last bar.
    void publish();

   private:
    IndicatorCache& cache_;
    std::vector<Recordings::iterator> unpublished_;
  };

  // Read these while no run is in progress.
  std::size_t recordings() const { return recordings_.size(); }
  std::size_t replays() const { return replays_; }

 private:
  std::size_t bytes_of(std::size_t outputs) const;

  std::mutex mutex_;
  std::size_t time_steps_;
  std::size_t bytes_left_;
  std::size_t replays_ = 0;
  Recordings recordings_;
};

}  // namespace tally::backtest
