// A wrapper around the XGBoost library. The library is loaded only for training, so no program needs it to start.
//
// Training is deterministic: the same rows, labels, weights and parameters give the same trees. It uses one thread and a fixed
// seed.
#pragma once

#include <memory>
#include <stdexcept>
#include <string>

#include "app/training/matrix.hpp"

namespace tally::training {

// The library is not installed, or a call to it failed.
struct TrainerError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct BoostingParameters {
  int trees = 100;
  int depth = 3;
  double rate = 0.05;       // the learning rate
  double leaf_weight = 10;  // the minimum total sample weight in a leaf
  std::uint64_t seed = 1;
};

class XgBoost {
 public:
  XgBoost();  // throws TrainerError
  ~XgBoost();
  XgBoost(const XgBoost&) = delete;
  XgBoost& operator=(const XgBoost&) = delete;

  std::string version() const;  // "1.7.4"

  // Trains a model and returns it in XGBoost's JSON format (xgboost_model.hpp). `labels` and `weights` have one entry per row.
  std::string train(const Matrix& rows, const std::vector<float>& labels, const std::vector<float>& weights,
                    const BoostingParameters& terms) const;
  // The raw margins that XGBoost itself predicts for `rows`, for comparison with our own tree evaluation.
  std::vector<float> margins(const std::string& model, const Matrix& rows) const;

 private:
  struct Functions;
  void* library_ = nullptr;
  std::unique_ptr<Functions> api_;
};

}  // namespace tally::training
