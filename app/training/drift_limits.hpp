// The baseline against which a live model's features are checked for drift (strategy/advice/drift.hpp).
//
// A slowly changing feature has few independent values in a five-day window, so its population stability index (PSI) is high even
// if the market never changes. Each feature's limit is therefore derived from the PSI that it reached within the training data.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "strategy/engine/strategy.hpp"
#include "app/training/matrix.hpp"

namespace tally::training {

// Take the features of every n-th bar, so that Drift::rows_min samples span one drift window.
std::size_t drift_sample_stride(std::span<const AnchorBar> bars);

// The nine decile boundaries of each column.
std::vector<std::array<float, 9>> deciles_of(const Matrix& samples);

// The PSI limit of each column, at least Drift::psi_max. `samples` are in time order, at the stride above.
std::vector<float> drift_limits_of(const Matrix& samples, const std::vector<std::array<float, 9>>& deciles);

}  // namespace tally::training
