// Reads the model file of XGBoost (JSON, since 1.0): what is taken is a forest that says yes or no, of numbers, all of which are
// known. Anything else is refused by its name.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "strategy/advice/forest.hpp"

namespace tally::training {

struct XgBoostModel {
  float begin = 0;
  std::vector<advice::Tree> trees;
};

// `features`: the names that a row has, in its order. A file that names its features is taken by them, one that does not by their
// number. Throws advice::ModelError.
XgBoostModel read_xgboost_model(std::string_view json, std::span<const std::string> features);

}  // namespace tally::training
