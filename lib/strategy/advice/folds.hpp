// Purged walk-forward cross-validation and sample weights. A sample starts at `asked_at` and its
// label is resolved at `answered_at`.
//
// Invariants
// - Every test sample starts after all training labels are resolved.
// - The gap between the last training label and the first test sample is at least the embargo.
#pragma once

#include <span>
#include <vector>

#include "strategy/advice/label.hpp"

namespace tally::advice {

// One fold, as indices into the samples.
struct FoldRows {
  std::vector<std::uint32_t> train;
  std::uint32_t test_begin = 0, test_end = 0;  // [begin, end)
};

// Splits `samples`, sorted by start time, into `count` + 1 equal parts. The first part is used only for training. Each later part
// is a test set, with the earlier samples as its training set.
std::vector<FoldRows> forward_folds(std::span<const LabelOutcome> samples, std::size_t count, std::int64_t embargo_ns);

// Returns average uniqueness weights. Overlapping labels depend on the same prices, so they share their weight. A sample's weight
// is the mean of 1 / (number of concurrent labels) over the samples that start while its label is unresolved.
std::vector<float> weights_of(std::span<const LabelOutcome> samples);

}  // namespace tally::advice
