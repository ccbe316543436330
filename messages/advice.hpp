// Events for machine learning models and their predictions ("advice"). Predictions are journaled as inputs, so reading or
// replaying a journal does not need the model file.
#pragma once

#include "messages/strategies.hpp"

namespace tally {

using ModelHash = Token<struct ModelHashTag, 64>;  // SHA-256 of the model's file, in hex
using FeaturesHash = Token<struct FeaturesHashTag, 16>;

// live: predictions may suppress entries. shadow: predictions are only recorded. off: the model does not run.
enum class ModelMode : std::uint8_t { off, shadow, live };
BOOST_DESCRIBE_ENUM(ModelMode, off, shadow, live)

// Assigns a model file to a name, for all bars that close after `after`. An earlier file can be adopted again.
struct ModelAdopted {
  static constexpr About about{220, 1, Layer::system, "ml.model", "model key", all_fields, Speaker::shard, 4};
  IdempotencyKey key;
  OperatorId by;
  std::string model;  // the name that strategies use
  ModelHash hash;
  FeaturesHash features;  // identifies the model's input features
  std::string label;      // the outcome that the model predicts
  ModelMode mode = ModelMode::shadow;
  std::string reason;  // free text
  Time after;
};
BOOST_DESCRIBE_STRUCT(ModelAdopted, (), (key, by, model, hash, features, label, mode, reason, after))

// Changes a model's mode. If `by` is empty, the model was demoted automatically for performing worse than no model.
struct ModelSwitched {
  static constexpr About about{221, 1, Layer::system, "ml.model", "model key", all_fields, Speaker::shard, 4};
  IdempotencyKey key;
  OperatorId by;
  std::string model;
  ModelMode mode = ModelMode::off;
  std::string reason;
  Time after;
};
BOOST_DESCRIBE_STRUCT(ModelSwitched, (), (key, by, model, mode, reason, after))

// A model's prediction. It is emitted only when it changes, so processing the same bars again creates no duplicates.
struct AdviceGiven {
  static constexpr About about{
      222, 1, Layer::intent, "ml.advice", "model hash product anchor_closed_at", all_fields, Speaker::shard, 4};
  std::string model;
  ModelHash hash;
  FeaturesHash features;
  ProductId product;
  Time anchor_closed_at;            // close time of the bar that it applies to
  std::optional<Ratio> confidence;  // 0 to 1 in steps of 0.01, or empty if there is no prediction
  bool shadow = true;
};
BOOST_DESCRIBE_STRUCT(AdviceGiven, (), (model, hash, features, product, anchor_closed_at, confidence, shadow))

}  // namespace tally
