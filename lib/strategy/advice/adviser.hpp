// A model at work on one product: anchor bars in, advice out; and an eye on whether it still deserves to be heard.
//
// Laws
//   nothing seen   about bars that the model has seen in training it says nothing
//   one code       what it says is a function of the bars: restarts and checkpoints change nothing
#pragma once

#include "strategy/advice/drift.hpp"
#include "strategy/advice/live_score.hpp"

namespace tally::advice {

class Adviser {
 public:
  explicit Adviser(ModelPtr model);

  // Of that bar; nothing before its features have values. `watched`: it counts for how well the model does.
  std::optional<Ratio> take(std::int64_t closed_at, const indicators::Bar& bar, bool watched);

  // Why it should only be looked at, in a sentence; nothing: it may go on.
  std::optional<std::string> doubt() const;

  const Model& model() const { return *model_; }
  std::int64_t closed_at() const { return features_.closed_at(); }  // of the last bar; INT64_MIN before the first
  std::span<const double> row() const { return features_.row(); }
  const LiveScore* score() const { return score_ ? &*score_ : nullptr; }  // null of labels that only a strategy can answer
  const Drift& drift() const { return drift_; }

  // The state as bytes. resume() takes those of the same model and no other: it throws indicators::StateError, and this is then
  // of no more use.
  std::string checkpoint() const;
  void resume(std::string_view bytes);

 private:
  ModelPtr model_;
  Features features_;
  std::optional<LiveScore> score_;
  Drift drift_;
};

}  // namespace tally::advice
