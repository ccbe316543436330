// Significance test for a model's walk-forward results.
//
// Outcomes with overlapping horizons are autocorrelated, and so are predictions. Treating rows as independent would find edges in
// noise. The shift test preserves the autocorrelation by circularly shifting each fold's outcomes against its predictions by a
// random distance. The p-value is the fraction of shifted scores that are at least as good as the real score.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "strategy/advice/model.hpp"

namespace tally::advice {

// One walk-forward fold, with a prediction (`said`) and an outcome (`yes`) per row. Predictions may use any scale that increases
// with confidence.
struct Test {
  std::vector<float> said;
  std::vector<std::uint8_t> yes;
};

// Area under the ROC curve: the fraction of (positive, negative) pairs in which the positive row has the higher prediction. Ties
// count half. Returns 0.5 if there are no pairs.
double auc_of(std::span<const float> predictions, std::span<const std::uint8_t> yes);

// The result of the shift test.
struct ShiftTestResult {
  double auc = 0.5;   // mean over all tests, weighted by row count
  double spread = 0;  // standard deviation of the AUC under random shifts
  double chance = 1;  // p-value of `auc`
};
ShiftTestResult shift_test(std::span<const Test> tests, std::uint64_t seed);

// The significance level for an edge. It is divided by the number of attempts (Bonferroni correction).
inline constexpr double chance_max = 0.01;
// A smaller edge does not cover trading costs. If the data could not reveal even this AUC, the verdict is too_few_bars.
inline constexpr double auc_worth_finding = 0.53;

// The smallest AUC that the test would detect with 50 % power.
double smallest_detectable_auc(const ShiftTestResult& score, std::uint64_t attempts);
Verdict verdict_of(const ShiftTestResult& score, std::uint64_t attempts);

}  // namespace tally::advice
