// From what trees say to a confidence that can be taken at its word.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "strategy/advice/judge.hpp"

namespace tally::training {

// The chance of yes is the logistic function of slope * margin + level (Platt, 1999).
struct Calibration {
  double slope = 0;  // never below 0: trees that are wrong more often than right say nothing
  double level = 0;

  double of(float margin) const;
  // Model::confidence reads these: a margin of at least the k-th is a confidence of at least (k + 1) / 100.
  std::array<float, 100> steps() const;
};

// Of forward tests alone: what trees say of rows that they were trained on is worth nothing here. `weights`: one a row of all
// tests, one after the other.
Calibration calibrate(std::span<const advice::Test> tests, std::span<const float> weights, double base_rate);

}  // namespace tally::training
