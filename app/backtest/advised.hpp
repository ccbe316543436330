// `tally backtest --model NAME=HASH`: a run whose dampers are advised by models, beside the same run without them.
//
// What a model says is a function of the bars alone: it is asked about all of them before the run begins. Of bars that it has
// seen in training it is not asked at all: such a run is refused.
#pragma once

#include <boost/json/object.hpp>
#include <filesystem>
#include <string>
#include <vector>

#include "strategy/advice/model.hpp"
#include "app/backtest/run_outcome.hpp"

namespace tally::backtest {

// Where a live model would have stepped back by itself. Here it goes on, so that all of the run tells of it.
struct StepBack {
  std::string model;
  ProductId product;
  Time at;
  std::string why;
};

// Sets config.advised_by of "calm=a1b2c3" and config.advice. Throws CommandFailed: no such model, no damper of that name, or bars
// that it has seen (MODEL_HAS_SEEN).
std::vector<StepBack> be_advised(Config& config, const std::vector<std::string>& models, const std::filesystem::path& directory);

// The same run without advice, whole, and what both came to.
class Comparison {
 public:
  // Runs it. `chunk`: bars handed on at once.
  Comparison(const Config& config, std::vector<StepBack> steps_back, const std::string& run_id, std::size_t chunk,
             const std::function<bool()>& stop);

  // The advised run, after its last bar.
  void take(Run& advised);

  boost::json::object json() const;
  std::string text() const;  // for people

 private:
  struct Withheld {
    std::uint64_t openings = 0;
    std::uint64_t trades = 0;  // that the run without advice made of them
    Money earned;              // by these, after fees
  };
  void weigh(const strategy::Damping& damping, const std::string& strategy);

  const Config& config_;
  std::vector<StepBack> steps_back_;
  std::vector<RoundTrip> trips_;  // without
  RunOutcome without_, with_;
  Withheld withheld_;
};

}  // namespace tally::backtest
