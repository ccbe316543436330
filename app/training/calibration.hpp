// Probability calibration: the mapping from a tree ensemble's raw score (margin) to a reliable confidence.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "strategy/advice/judge.hpp"

namespace tally::training {

// Platt scaling (Platt, 1999). The probability of a positive label is the logistic function of slope * margin + intercept.
struct Calibration {
  double slope = 0;  // never negative; a model that is worse than chance is treated as uninformative
  double intercept = 0;

  double of(float margin) const;
  // The thresholds for Model::confidence. A margin of at least steps()[k] means a confidence of at least (k + 1) / 100.
  std::array<float, 100> steps() const;
};

// Fits the calibration. `tests` must be out-of-sample (walk-forward) results, because in-sample predictions are overconfident.
// `weights` has one entry per row, concatenated over all tests.
Calibration calibrate(std::span<const advice::Test> tests, std::span<const float> weights, double base_rate);

}  // namespace tally::training
