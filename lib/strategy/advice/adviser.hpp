// Runs a model on one product's bars to produce advice (a confidence), and monitors the model's accuracy and feature drift.
//
// Invariants
// - It gives no advice on bars that the model saw in training.
// - Its advice depends only on the bars. Restarts and checkpoints do not change it.
#pragma once

#include "strategy/advice/drift.hpp"
#include "strategy/advice/live_score.hpp"

namespace tally::advice {

class Adviser {
 public:
  explicit Adviser(ModelPtr model);

  // Returns the confidence for this bar, or nullopt while the features warm up. If `monitored`, the prediction counts towards
  // monitoring.
  std::optional<Ratio> take(std::int64_t closed_at, const indicators::Bar& bar, bool monitored);

  // Returns why the model should drop to shadow mode, as a sentence, or nullopt if it is healthy.
  std::optional<std::string> doubt() const;

  const Model& model() const { return *model_; }
  std::int64_t closed_at() const { return features_.closed_at(); }  // close time of the last bar, or INT64_MIN
  std::span<const double> row() const { return features_.row(); }
  const LiveScore* score() const { return score_ ? &*score_ : nullptr; }  // null if the label depends on a strategy's trades
  const Drift& drift() const { return drift_; }

  // Save and restore the state. resume() accepts only a checkpoint of the same model. Otherwise it throws indicators::StateError
  // and leaves this object unusable.
  std::string checkpoint() const;
  void resume(std::string_view bytes);

 private:
  ModelPtr model_;
  Features features_;
  std::optional<LiveScore> score_;
  Drift drift_;
};

}  // namespace tally::advice
