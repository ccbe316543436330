// A reader for XGBoost's JSON model format (1.0 and later). It supports tree ensembles for binary classification on numeric
// features without missing values. Other models are rejected with an error that names the unsupported part.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "strategy/advice/forest.hpp"

namespace tally::training {

struct XgBoostModel {
  float base_margin = 0;
  std::vector<advice::Tree> trees;
};

// `features` lists the column names of our rows, in order. The model's features are matched by name if it has names, and
// otherwise by position. Throws advice::ModelError.
XgBoostModel read_xgboost_model(std::string_view json, std::span<const std::string> features);

}  // namespace tally::training
