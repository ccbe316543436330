// Platt scaling: fits probability = sigmoid(slope * margin + intercept) to a model's raw scores (margins) and the observed
// labels.
#include "app/training/calibration.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace tally::training {
namespace {

constexpr int newton_iterations_max = 50;

double logit(double share) { return std::log(share / (1 - share)); }

// Rounds away platform differences in the last bits of std::log, so that every machine produces the same model.
float rounded(double margin) { return static_cast<float>(std::round(margin * 16'384) / 16'384); }

}  // namespace

double Calibration::of(float margin) const { return 1 / (1 + std::exp(-(slope * static_cast<double>(margin) + intercept))); }

// For each k, the smallest margin whose probability rounds to at least k + 1 percent.
std::array<float, 100> Calibration::steps() const {
  constexpr float unreachable_margin = std::numeric_limits<float>::max();
  std::array<float, 100> steps;
  for (std::size_t k = 0; k < steps.size(); ++k) {
    const double threshold_logit = logit((static_cast<double>(k) + 0.5) / 100);
    const double margin = slope > 0 ? (threshold_logit - intercept) / slope : threshold_logit <= intercept ? -1e9 : 1e9;
    steps[k] = std::fabs(margin) < 1e6 ? rounded(margin) : std::copysign(unreachable_margin, static_cast<float>(margin));
  }
  return steps;
}

// Each test holds predicted margins (`said`) and binary labels (`yes`).
Calibration calibrate(std::span<const advice::Test> tests, std::span<const float> weights, double base_rate) {
  const double share = std::clamp(base_rate, 1e-3, 1 - 1e-3);
  Calibration base_rate_only{0, logit(share)};
  Calibration fit = base_rate_only;
  for (int round = 0; round < newton_iterations_max; ++round) {  // Newton's method on the weighted log loss
    // A weak prior pulls the slope towards 0 and keeps the Hessian invertible.
    double gradient_slope = -fit.slope, gradient_intercept = 0, hessian_slope = 1, hessian_cross = 0, hessian_intercept = 1e-9;
    std::size_t row = 0;
    for (const advice::Test& test : tests)
      for (std::size_t i = 0; i < test.yes.size(); ++i, ++row) {
        const double predicted = fit.of(test.said[i]), margin = static_cast<double>(test.said[i]),
                     weight = static_cast<double>(weights[row]);
        const double residual = weight * (test.yes[i] - predicted), curvature = weight * predicted * (1 - predicted);
        gradient_slope += residual * margin, gradient_intercept += residual;
        hessian_slope += curvature * margin * margin, hessian_cross += curvature * margin, hessian_intercept += curvature;
      }
    if (row == 0) return base_rate_only;
    const double determinant = hessian_slope * hessian_intercept - hessian_cross * hessian_cross;
    const double slope_step = (hessian_intercept * gradient_slope - hessian_cross * gradient_intercept) / determinant;
    const double intercept_step = (hessian_slope * gradient_intercept - hessian_cross * gradient_slope) / determinant;
    fit.slope += slope_step, fit.intercept += intercept_step;
    if (!std::isfinite(fit.slope + fit.intercept)) return base_rate_only;
    if (std::fabs(slope_step) + std::fabs(intercept_step) < 1e-10) break;
  }
  return fit.slope > 0 ? fit : base_rate_only;
}

}  // namespace tally::training
