// XGBoost, where this machine has it: it is opened when a model is trained, so that no program needs it to start.
//
// Law: the same rows, answers, weights and terms give the same trees: one thread, and every draw from the seed.
#pragma once

#include <memory>
#include <stdexcept>
#include <string>

#include "app/training/matrix.hpp"

namespace tally::training {

// The library is not there, or did not do what it was asked.
struct TrainerError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct TreeTerms {
  int trees = 100;
  int depth = 3;
  double rate = 0.05;       // how far each tree goes
  double leaf_weight = 10;  // least, of the answers that a leaf stands for
  std::uint64_t seed = 1;
};

class XgBoost {
 public:
  XgBoost();  // throws TrainerError
  ~XgBoost();
  XgBoost(const XgBoost&) = delete;
  XgBoost& operator=(const XgBoost&) = delete;

  std::string version() const;  // "1.7.4"

  // The trained model as its own JSON file (xgboost_model.hpp). `yes` and `weights`: one a row.
  std::string train(const Matrix& rows, const std::vector<float>& yes, const std::vector<float>& weights,
                    const TreeTerms& terms) const;
  // What the library itself says of rows by such a model: its margins. For who compares.
  std::vector<float> margins(const std::string& model, const Matrix& rows) const;

 private:
  struct Functions;
  void* library_ = nullptr;
  std::unique_ptr<Functions> call_;
};

}  // namespace tally::training
