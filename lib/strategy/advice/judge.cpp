// Significance test for a model's walk-forward AUC. The null distribution comes from circularly shifting each fold's predictions
// against its outcomes.
#include "strategy/advice/judge.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "strategy/advice/draws.hpp"

namespace tally::advice {
namespace {

constexpr std::size_t random_shifts_max = 2'000;    // random shifts evaluated per test
constexpr std::size_t null_sample_count = 200'000;  // samples of the combined AUC under the null hypothesis

// Returns twice the 1-based rank of each prediction. Ties get their average rank, which the doubling keeps an integer.
std::vector<std::int32_t> ranks_of(std::span<const float> predictions) {
  std::vector<std::uint32_t> order(predictions.size());
  std::iota(order.begin(), order.end(), 0u);
  std::sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return predictions[a] < predictions[b]; });
  std::vector<std::int32_t> ranks(predictions.size());
  for (std::size_t begin = 0, end = 0; begin < order.size(); begin = end) {
    while (end < order.size() && predictions[order[end]] == predictions[order[begin]]) ++end;
    for (std::size_t i = begin; i < end; ++i) ranks[order[i]] = static_cast<std::int32_t>(begin + end + 1);
  }
  return ranks;
}

// A test prepared for computing its AUC at any circular shift.
class ShiftableTest {
 public:
  explicit ShiftableTest(const Test& test) {
    const auto& [predictions, outcomes] = test;
    ranks_ = ranks_of(predictions);
    outcomes_.assign(outcomes.begin(), outcomes.end());
    const auto first_cycle = ranks_;  // a vector must not insert its own range
    ranks_.insert(ranks_.end(), first_cycle.begin(), first_cycle.end());
    positives_ = std::accumulate(outcomes_.begin(), outcomes_.end(), std::int64_t{0});
  }
  std::size_t rows() const { return outcomes_.size(); }

  // The AUC when each outcome is paired with the prediction `distance` rows later.
  double auc(std::size_t distance) const {
    const std::int64_t negatives = static_cast<std::int64_t>(rows()) - positives_;
    if (positives_ == 0 || negatives == 0) return 0.5;
    const std::int32_t* const ranks = ranks_.data() + distance;
    std::int64_t sum = 0;
    for (std::size_t i = 0; i < outcomes_.size(); ++i) sum += outcomes_[i] * std::int64_t{ranks[i]};
    return (static_cast<double>(sum) / 2 - static_cast<double>(positives_ * (positives_ + 1)) / 2) /
           static_cast<double>(positives_ * negatives);
  }

 private:
  std::vector<std::int32_t> ranks_;  // stored twice in a row, so that a shifted range needs no wrap-around
  std::vector<std::int32_t> outcomes_;
  std::int64_t positives_ = 0;
};

// Returns the z-score whose upper tail probability is `share`.
double upper_tail_z_score(double probability) {
  double low = 0, high = 10;
  for (int i = 0; i < 60; ++i) {
    const double middle = (low + high) / 2;
    (std::erfc(middle / std::sqrt(2.0)) / 2 > probability ? low : high) = middle;
  }
  return low;
}

double bonferroni_level(std::uint64_t attempts) { return chance_max / static_cast<double>(std::max<std::uint64_t>(attempts, 1)); }

}  // namespace

double auc_of(std::span<const float> predictions, std::span<const std::uint8_t> outcomes) {
  return ShiftableTest({{predictions.begin(), predictions.end()}, {outcomes.begin(), outcomes.end()}}).auc(0);
}

ShiftTestResult shift_test(std::span<const Test> tests, std::uint64_t seed) {
  double rows = 0;
  for (const Test& test : tests) rows += static_cast<double>(test.yes.size());
  if (rows == 0) return {};
  Draws draws(seed);
  ShiftTestResult score{0, 0, 0};
  std::vector<std::vector<double>> shifted_aucs;  // per test: its weighted AUC at each random shift
  for (const Test& test : tests) {
    const ShiftableTest shiftable(test);
    const double weight = static_cast<double>(shiftable.rows()) / rows;
    score.auc += weight * shiftable.auc(0);
    auto& fold_aucs = shifted_aucs.emplace_back();
    for (std::size_t i = 0; i < std::min(random_shifts_max, shiftable.rows()); ++i)
      fold_aucs.push_back(weight * shiftable.auc(draws.below(shiftable.rows())));
  }
  double sum = 0, squares = 0;
  std::size_t at_least_as_good = 0;
  for (std::size_t i = 0; i < null_sample_count; ++i) {
    double auc = 0;
    for (const auto& fold_aucs : shifted_aucs)
      if (!fold_aucs.empty()) auc += fold_aucs[draws.below(fold_aucs.size())];
    sum += auc;
    squares += auc * auc;
    at_least_as_good += auc >= score.auc - 1e-12 ? 1 : 0;
  }
  const double mean = sum / null_sample_count;
  const double null_deviation = std::sqrt(std::max(0.0, squares / null_sample_count - mean * mean));
  const double p_value = static_cast<double>(at_least_as_good + 1) / (null_sample_count + 1);
  return {score.auc, null_deviation, p_value};
}

// The smallest AUC that the test would detect with 50 % power.
double smallest_detectable_auc(const ShiftTestResult& score, std::uint64_t attempts) {
  return 0.5 + upper_tail_z_score(bonferroni_level(attempts)) * score.spread;
}

Verdict verdict_of(const ShiftTestResult& score, std::uint64_t attempts) {
  if (score.auc > 0.5 && score.chance <= bonferroni_level(attempts)) return Verdict::edge;
  return score.spread == 0 || smallest_detectable_auc(score, attempts) > auc_worth_finding ? Verdict::too_few_bars
                                                                                           : Verdict::nothing_here;
}

}  // namespace tally::advice
