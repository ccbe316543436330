// Tests of model evaluation: the AUC score, and the false positive rate of the significance test on autocorrelated data.
#include <cmath>

#include "strategy/advice/draws.hpp"
#include "strategy/advice/judge.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using advice::Draws;
using advice::ShiftTestResult;
using advice::Test;
using advice::Verdict;

namespace {

double uniform_draw(Draws& draws) { return static_cast<double>(draws() >> 11) * 0x1p-53; }

// Autocorrelated predictions and outcomes, as with overlapping labels. `skill` is the weight of the outcome in the prediction.
std::vector<Test> autocorrelated_folds(std::uint64_t seed, double skill) {
  Draws draws(seed);
  std::vector<Test> tests(5);
  for (Test& test : tests) {
    double prediction = 0, outcome = 0;
    for (int i = 0; i < 400; ++i) {
      prediction = 0.9 * prediction + uniform_draw(draws) - 0.5;
      outcome = 0.9 * outcome + uniform_draw(draws) - 0.5;
      test.said.push_back(static_cast<float>(prediction + skill * outcome));
      test.yes.push_back(outcome > 0 ? 1 : 0);
    }
  }
  return tests;
}

}  // namespace

TEST_CASE("The AUC is the fraction of correctly ordered pairs") {
  CHECK(advice::auc_of(std::vector<float>{1, 2, 3, 4}, std::vector<std::uint8_t>{0, 0, 1, 1}) == 1);
  CHECK(advice::auc_of(std::vector<float>{1, 2, 3, 4}, std::vector<std::uint8_t>{1, 0, 1, 0}) == 0.25);
  CHECK(advice::auc_of(std::vector<float>{5, 5, 5}, std::vector<std::uint8_t>{1, 0, 1}) == 0.5);
  CHECK(advice::auc_of(std::vector<float>{1, 2}, std::vector<std::uint8_t>{1, 1}) == 0.5);
  Draws draws(1);
  std::vector<float> prediction;
  std::vector<std::uint8_t> yes;
  for (int i = 0; i < 200; ++i)
    prediction.push_back(static_cast<float>(draws.below(50))), yes.push_back(draws.below(3) == 0 ? 1 : 0);
  double right = 0, pairs = 0;
  for (std::size_t a = 0; a < prediction.size(); ++a)
    for (std::size_t b = 0; b < prediction.size(); ++b)
      if (yes[a] && !yes[b]) ++pairs, right += prediction[a] > prediction[b] ? 1 : prediction[a] == prediction[b] ? 0.5 : 0;
  CHECK(advice::auc_of(prediction, yes) == Approx(right / pairs));
}

TEST_CASE("Autocorrelated noise is rarely reported as an edge, and a real edge is found") {
  int edges = 0, found = 0;
  double naive = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const ShiftTestResult luck = advice::shift_test(autocorrelated_folds(seed, 0), seed);
    edges += advice::verdict_of(luck, 1) == Verdict::edge ? 1 : 0;
    naive += luck.auc - 0.5 > 2.33 * 0.0129 ? 1 : 0;  // a naive test that treats the 2,000 rows as independent
    if (seed <= 20)
      found += advice::verdict_of(advice::shift_test(autocorrelated_folds(seed, 1), seed), 1) == Verdict::edge ? 1 : 0;
  }
  CHECK(edges <= 4);
  CHECK(naive >= 10);
  CHECK(found == 20);
}

TEST_CASE("The correction for multiple testing finds no edge in 100 attempts on the same noise") {
  int edges = 0, uncounted = 0;
  for (std::uint64_t series = 1; series <= 3; ++series) {
    const std::vector<Test> answers = autocorrelated_folds(series, 0);
    for (std::uint64_t attempt = 1; attempt <= 100; ++attempt) {
      std::vector<Test> tests = autocorrelated_folds(1'000 * series + attempt, 0);
      for (std::size_t i = 0; i < tests.size(); ++i) tests[i].yes = answers[i].yes;
      const ShiftTestResult significance = advice::shift_test(tests, attempt);
      edges += advice::verdict_of(significance, 100) == Verdict::edge ? 1 : 0;
      uncounted += advice::verdict_of(significance, 1) == Verdict::edge ? 1 : 0;
    }
  }
  CHECK(edges == 0);
  CHECK(uncounted >= 1);
}

TEST_CASE("More attempts raise the threshold for an edge, and the number of bars needed") {
  const ShiftTestResult lucky{0.53, 0.01, 0.002};
  CHECK(advice::verdict_of(lucky, 1) == Verdict::edge);
  CHECK(advice::verdict_of(lucky, 5) == Verdict::edge);
  CHECK(advice::verdict_of(lucky, 6) != Verdict::edge);
  CHECK(advice::smallest_detectable_auc(lucky, 1) == Approx(0.5233).margin(0.0001));
  CHECK(advice::smallest_detectable_auc(lucky, 100) > advice::smallest_detectable_auc(lucky, 1));
}

TEST_CASE("Without an edge, the verdict shows whether there were enough bars to detect one") {
  CHECK(advice::verdict_of({0.51, 0.01, 0.2}, 1) == Verdict::nothing_here);
  CHECK(advice::verdict_of({0.51, 0.02, 0.2}, 1) == Verdict::too_few_bars);
  CHECK(advice::verdict_of(advice::shift_test({}, 1), 1) == Verdict::too_few_bars);
}
