// `tally backtest --model NAME=HASH`: a backtest in which trained models filter entry signals (through a strategy's `damper`),
// compared with the same backtest without models.
//
// A model's predictions depend only on the bars, so they are all computed before the run starts. The run is refused if it
// includes bars that the model has seen in training.
#pragma once

#include <boost/json/object.hpp>
#include <filesystem>
#include <string>
#include <vector>

#include "strategy/advice/model.hpp"
#include "app/backtest/results/run_outcome.hpp"

namespace tally::backtest {

// The point at which a live model would have been suspended automatically. A backtest keeps using the model, so that the whole
// run measures its effect.
struct StepBack {
  std::string model;
  ProductId product;
  Time at;
  std::string why;
};

// Loads the models ("calm=a1b2c3") into config.advised_by, and their predictions into config.advice. Throws CommandFailed if a
// model does not exist, is not used by any strategy, or was trained on the run's bars (MODEL_HAS_SEEN).
std::vector<StepBack> be_advised(Config& config, const std::vector<std::string>& models, const std::filesystem::path& directory);

// Compares the results of the backtest with and without the models.
class Comparison {
 public:
  // Runs the whole backtest without the models. `chunk` is the number of bars processed per batch.
  Comparison(const Config& config, std::vector<StepBack> suspensions, const std::string& run_id, std::size_t chunk,
             const std::function<bool()>& stop);

  // Collects the results of the run with the models. Call it after the last bar.
  void take(Run& advised);

  boost::json::object json() const;
  std::string text() const;  // human-readable summary

 private:
  struct BlockedEntries {
    std::uint64_t signals = 0;
    std::uint64_t trades = 0;  // the trades that these signals led to in the run without models
    Money earned;              // the P&L of those trades, after fees
  };
  void count_blocked_entries(const strategy::Damping& damping, const std::string& strategy);

  const Config& config_;
  std::vector<StepBack> suspensions_;
  std::vector<RoundTrip> trips_;  // the trades of the run without models
  RunOutcome without_, with_;
  BlockedEntries blocked_;
};

}  // namespace tally::backtest
