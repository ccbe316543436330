// How often training finds an edge where there is none, and where there is one (docs/reference/models.md): series of noise, and
// series with a rule in them that is weak, clear or strong.
//
//   bench_honest_models [LABEL [NOISE [EACH]]]       barrier(60m,1.25) 120 20
#include <cstdio>
#include <cstdlib>

#include "tests/lib/models/planted.hpp"
#include "app/training/training.hpp"

using namespace tally;

namespace {

struct Found {
  int series = 0, edges = 0, few = 0, strong = 0;  // strong: with a score of at least 0.6
  double score = 0, shuffled = 0;                  // sums

  void add(const advice::ModelFacts& facts) {
    const double auc = static_cast<double>(facts.auc.units()) / 1e9;
    ++series;
    edges += facts.verdict == advice::Verdict::edge ? 1 : 0;
    few += facts.verdict == advice::Verdict::too_few_bars ? 1 : 0;
    strong += auc >= 0.6 ? 1 : 0;
    score += auc;
    shuffled += static_cast<double>(facts.auc_shuffled.value_or(Ratio{}).units()) / 1e9;
  }
  void print(const char* what, std::size_t bars) const {
    std::printf("%-12s %7zu bars %4d series: score %.3f, shuffled %.3f, at least 0.6 in %d; %d edges, %d of too few bars\n", what,
                bars, series, score / series, shuffled / series, strong, edges, few);
    std::fflush(stdout);
  }
};

// A line after every twenty, for it takes long.
void judge(const char* what, const training::XgBoost& xgboost, const advice::FeatureSetPtr& features, const advice::Label& label,
           int series, std::size_t bars, double strength) {
  training::Terms terms;
  terms.label = label;
  terms.embargo_ns = label.horizon_ns;
  Found found;
  while (found.series < series) {
    const auto tape = test::planted_bars(static_cast<std::uint64_t>(found.series) + 1, bars, strength);
    found.add(training::train(xgboost, features, training::barrier_samples(features, label, tape, {}, 5), "", terms).facts);
    if (found.series % 20 == 0 || found.series == series) found.print(what, bars);
  }
}

}  // namespace

int main(int argc, char** argv) {
  const advice::Label label = advice::Label::parse(argc > 1 ? argv[1] : "barrier(60m,1.25)");
  const int noise = argc > 2 ? std::atoi(argv[2]) : 120, each = argc > 3 ? std::atoi(argv[3]) : 20;
  const training::XgBoost xgboost;
  const advice::FeatureSetPtr features = test::usual_features();
  judge("strong rule", xgboost, features, label, each, 50'000, 0.3);
  judge("clear rule", xgboost, features, label, each, 50'000, 0.2);
  judge("weak rule", xgboost, features, label, each * 3 / 5, 50'000, 0.1);
  judge("weak rule", xgboost, features, label, each * 3 / 5, 200'000, 0.1);
  judge("noise", xgboost, features, label, noise, 50'000, 0);
  return 0;
}
