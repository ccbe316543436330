// Model training: walk-forward tests, calibration, a verdict, and a final fit on all samples.
//
// Invariant: the same samples and terms give the same bytes.
#pragma once

#include <string>

#include "strategy/advice/model.hpp"
#include "app/training/samples.hpp"
#include "app/training/xgboost.hpp"

namespace tally::training {

// The settings of one training run.
struct TrainingSettings {
  std::string program;   // the version recorded in the model file, such as "tally 0.1.0"
  std::string strategy;  // the strategy whose entries were labelled
  advice::Label label;
  std::int64_t embargo_ns = 0;  // the gap between training and test samples
  std::uint64_t seed = 1;
  std::uint64_t attempts = 1;  // training attempts on these bars, including this one
  std::size_t folds = 5;
  BoostingParameters trees;
};

// A serialized model and its metadata.
struct TrainedModel {
  advice::ModelFacts facts;
  std::string bytes;  // the contents of the model file
};

TrainedModel train(const XgBoost& xgboost, const advice::FeatureSetPtr& features, const Samples& samples,
                   const std::string& bars_hash, const TrainingSettings& terms);

// A model that was trained elsewhere, on bars up to `trained_until`. It is evaluated and calibrated on the later samples.
// If there are none, its confidences stay uncalibrated.
TrainedModel import(const std::string& xgboost_model, const advice::FeatureSetPtr& features, const Samples& samples,
                    const std::string& bars_hash, std::int64_t trained_until, const TrainingSettings& terms);

}  // namespace tally::training
