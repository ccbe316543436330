// Purged walk-forward cross-validation folds, and sample weights by average uniqueness. A sample
// starts at `asked_at` and its label is resolved at `answered_at`.
#include "strategy/advice/folds.hpp"

#include <algorithm>

namespace tally::advice {

std::vector<FoldRows> forward_folds(std::span<const LabelOutcome> samples, std::size_t count, std::int64_t embargo_ns) {
  std::vector<FoldRows> folds;
  const std::size_t rows = samples.size(), parts = count + 1;
  for (std::size_t k = 1; k < parts; ++k) {
    FoldRows fold;
    fold.test_begin = static_cast<std::uint32_t>(rows * k / parts);
    fold.test_end = static_cast<std::uint32_t>(rows * (k + 1) / parts);
    if (fold.test_begin == fold.test_end) continue;
    const std::int64_t test_start = samples[fold.test_begin].asked_at;
    for (std::uint32_t i = 0; i < fold.test_begin; ++i)
      if (samples[i].answered_at + embargo_ns < test_start) fold.train.push_back(i);
    folds.push_back(std::move(fold));
  }
  return folds;
}

std::vector<float> weights_of(std::span<const LabelOutcome> samples) {
  const std::size_t rows = samples.size();
  // For each sample, the index of the first sample that starts once its label is resolved.
  std::vector<std::size_t> span_end(rows);
  std::vector<std::int64_t> concurrent_labels(rows + 1);  // concurrent labels: first as deltas, then as running counts
  for (std::size_t i = 0; i < rows; ++i) {
    const auto first_after =
        std::lower_bound(samples.begin() + static_cast<std::ptrdiff_t>(i) + 1, samples.end(), samples[i].answered_at,
                         [](const LabelOutcome& sample, std::int64_t at) { return sample.asked_at < at; });
    span_end[i] = static_cast<std::size_t>(first_after - samples.begin());
    ++concurrent_labels[i];
    --concurrent_labels[span_end[i]];
  }
  std::vector<double> uniqueness_sums(rows + 1);  // prefix sums of 1 / concurrent_labels
  for (std::size_t i = 0; i < rows; ++i) {
    if (i > 0) concurrent_labels[i] += concurrent_labels[i - 1];
    uniqueness_sums[i + 1] = uniqueness_sums[i] + 1.0 / static_cast<double>(concurrent_labels[i]);
  }
  std::vector<float> weights(rows);
  for (std::size_t i = 0; i < rows; ++i)
    weights[i] = static_cast<float>((uniqueness_sums[span_end[i]] - uniqueness_sums[i]) / static_cast<double>(span_end[i] - i));
  return weights;
}

}  // namespace tally::advice
