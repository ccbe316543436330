#include "app/training/calibration.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace tally::training {
namespace {

constexpr int rounds = 50;

double logit(double share) { return std::log(share / (1 - share)); }

// Rounds away platform differences in the last bits of std::log, so that every machine produces the same model.
float rounded(double margin) { return static_cast<float>(std::round(margin * 16'384) / 16'384); }

}  // namespace

double Calibration::of(float margin) const { return 1 / (1 + std::exp(-(slope * static_cast<double>(margin) + level))); }

std::array<float, 100> Calibration::steps() const {
  constexpr float never = std::numeric_limits<float>::max();
  std::array<float, 100> steps;
  for (std::size_t k = 0; k < steps.size(); ++k) {
    const double least = logit((static_cast<double>(k) + 0.5) / 100);
    const double margin = slope > 0 ? (least - level) / slope : least <= level ? -1e9 : 1e9;
    steps[k] = std::fabs(margin) < 1e6 ? rounded(margin) : std::copysign(never, static_cast<float>(margin));
  }
  return steps;
}

Calibration calibrate(std::span<const advice::Test> tests, std::span<const float> weights, double base_rate) {
  const double share = std::clamp(base_rate, 1e-3, 1 - 1e-3);
  Calibration flat{0, logit(share)};
  Calibration fit = flat;
  for (int round = 0; round < rounds; ++round) {  // Newton's method on the weighted log loss
    // A weak prior pulls the slope towards 0 and keeps the Hessian invertible.
    double by_slope = -fit.slope, by_level = 0, slope_slope = 1, slope_level = 0, level_level = 1e-9;
    std::size_t row = 0;
    for (const advice::Test& test : tests)
      for (std::size_t i = 0; i < test.yes.size(); ++i, ++row) {
        const double predicted = fit.of(test.said[i]), margin = static_cast<double>(test.said[i]),
                     weight = static_cast<double>(weights[row]);
        const double missed = weight * (test.yes[i] - predicted), curve = weight * predicted * (1 - predicted);
        by_slope += missed * margin, by_level += missed;
        slope_slope += curve * margin * margin, slope_level += curve * margin, level_level += curve;
      }
    if (row == 0) return flat;
    const double determinant = slope_slope * level_level - slope_level * slope_level;
    const double slope_step = (level_level * by_slope - slope_level * by_level) / determinant;
    const double level_step = (slope_slope * by_level - slope_level * by_slope) / determinant;
    fit.slope += slope_step, fit.level += level_step;
    if (!std::isfinite(fit.slope + fit.level)) return flat;
    if (std::fabs(slope_step) + std::fabs(level_step) < 1e-10) break;
  }
  return fit.slope > 0 ? fit : flat;
}

}  // namespace tally::training
