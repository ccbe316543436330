// Measures how often model training reports an edge (docs/reference/models.md). Series of pure noise give the false positive
// rate. Series with a weak, clear or strong planted rule give the detection rate.
//
// usage: bench_honest_models [LABEL [NOISE_SERIES [SERIES_PER_RULE]]]
// The defaults are barrier(60m,1.25), 120 and 20.
#include <cstdio>
#include <cstdlib>

#include "tests/lib/models/planted.hpp"
#include "app/training/training.hpp"

using namespace tally;

namespace {

struct DetectionCounts {
  int series = 0, edges = 0, with_too_few_bars = 0, strong = 0;  // `strong` counts the series with an AUC of at least 0.6
  double score = 0, shuffled = 0;                                // sums of the AUCs

  void add(const advice::ModelFacts& facts) {
    const double auc = static_cast<double>(facts.auc.units()) / 1e9;
    ++series;
    edges += facts.verdict == advice::Verdict::edge ? 1 : 0;
    with_too_few_bars += facts.verdict == advice::Verdict::too_few_bars ? 1 : 0;
    strong += auc >= 0.6 ? 1 : 0;
    score += auc;
    shuffled += static_cast<double>(facts.auc_shuffled.value_or(Ratio{}).units()) / 1e9;
  }
  void print(const char* title, std::size_t bars) const {
    std::printf("%-12s %7zu bars %4d series: score %.3f, shuffled %.3f, at least 0.6 in %d; %d edges, %d of too few bars\n",
                title, bars, series, score / series, shuffled / series, strong, edges, with_too_few_bars);
    std::fflush(stdout);
  }
};

// Trains a model on each series. That is slow, so it prints the totals after every 20 series.
void measure_detection(const char* title, const training::XgBoost& xgboost, const advice::FeatureSetPtr& features,
                       const advice::Label& label, int series, std::size_t bars, double strength) {
  training::TrainingSettings terms;
  terms.label = label;
  terms.embargo_ns = label.horizon_ns;
  DetectionCounts found;
  while (found.series < series) {
    const auto tape = test::planted_bars(static_cast<std::uint64_t>(found.series) + 1, bars, strength);
    found.add(training::train(xgboost, features, training::barrier_samples(features, label, tape, {}, 5), "", terms).facts);
    if (found.series % 20 == 0 || found.series == series) found.print(title, bars);
  }
}

}  // namespace

int main(int argc, char** argv) {
  const advice::Label label = advice::Label::parse(argc > 1 ? argv[1] : "barrier(60m,1.25)");
  const int noise = argc > 2 ? std::atoi(argv[2]) : 120, series_per_rule = argc > 3 ? std::atoi(argv[3]) : 20;
  const training::XgBoost xgboost;
  const advice::FeatureSetPtr features = test::usual_features();
  measure_detection("strong rule", xgboost, features, label, series_per_rule, 50'000, 0.3);
  measure_detection("clear rule", xgboost, features, label, series_per_rule, 50'000, 0.2);
  measure_detection("weak rule", xgboost, features, label, series_per_rule * 3 / 5, 50'000, 0.1);
  measure_detection("weak rule", xgboost, features, label, series_per_rule * 3 / 5, 200'000, 0.1);
  measure_detection("noise", xgboost, features, label, noise, 50'000, 0);
  return 0;
}
