// Trained or imported model: the contents of its file (docs/internals/formats/model.md) and inference on a row of features.
//
// Invariants: a model is immutable. The same row gives the same confidence on every machine and for every trainer, because
// inference sums floats in a fixed order and then looks up a step table.
#pragma once

#include <array>

#include "strategy/advice/feature_set.hpp"
#include "strategy/advice/forest.hpp"
#include "strategy/advice/label.hpp"

namespace tally::advice {

// edge: the model beat chance out of sample. The other verdicts are more common, and such a model cannot be adopted.
enum class Verdict : std::uint8_t { edge, nothing_here, too_few_bars };
BOOST_DESCRIBE_ENUM(Verdict, edge, nothing_here, too_few_bars)

// One walk-forward fold. The model is trained on earlier rows and evaluated on this period.
struct Fold {
  Time from, until;  // closes of its first and last row
  std::uint64_t trained_rows = 0, rows = 0;
  Ratio auc;        // 0.5 is random
  Ratio base_rate;  // fraction of positive labels
  bool operator==(const Fold&) const = default;
};
BOOST_DESCRIBE_STRUCT(Fold, (), (from, until, trained_rows, rows, auc, base_rate))

// One of ten calibration bins of predicted confidence. The first covers 0 to 0.1.
struct Reliability {
  std::uint64_t rows = 0;
  Ratio said;  // mean predicted probability
  Ratio came;  // observed fraction of positive labels
  bool operator==(const Reliability&) const = default;
};
BOOST_DESCRIBE_STRUCT(Reliability, (), (rows, said, came))

struct FeatureImportance {
  std::string feature;
  Ratio auc_lost;  // drop in AUC when the feature's values are shuffled
  bool operator==(const FeatureImportance&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeatureImportance, (), (feature, auc_lost))

struct ModelFacts {
  std::string program;    // program that wrote the file: "tally 0.1.0"
  std::string trainer;    // "XGBoost 1.7.4", or "imported"
  std::string label;      // "barrier(60m,1.25)"
  std::string strategy;   // strategy whose entries were labelled; empty for barrier labels
  Time from, until;       // closes of the first and last bar that it was trained on
  Time seen_until;        // includes horizon and embargo; only later bars are out of sample
  std::string bars_hash;  // SHA-256 of those bars
  std::uint64_t rows = 0;
  std::uint64_t seed = 0;
  Ratio base_rate;  // fraction of positive labels in all rows
  Verdict verdict = Verdict::nothing_here;
  std::string why;                    // the verdict as a sentence
  Ratio auc;                          // over all folds
  std::optional<Ratio> auc_shuffled;  // with randomly shuffled folds, which leak; shown as a warning
  Ratio chance;                       // p-value of the AUC, from the shift test
  std::uint64_t attempts = 1;         // training runs on these bars, including this one
  std::vector<Fold> folds;
  std::vector<Reliability> reliability;
  std::vector<FeatureImportance> worth;
  bool operator==(const ModelFacts&) const = default;
};
BOOST_DESCRIBE_STRUCT(ModelFacts, (),
                      (program, trainer, label, strategy, from, until, seen_until, bars_hash, rows, seed, base_rate, verdict, why,
                       auc, auc_shuffled, chance, attempts, folds, reliability, worth))

class Model {
 public:
  // Parses a model file whose SHA-256 is `hash`. Throws ModelError.
  static std::shared_ptr<const Model> read(std::string_view bytes, const ModelHash& hash);
  // Serializes a model file. `steps`: see confidence().
  static std::string write(const ModelFacts& facts, const FeatureDefinition& definition, float base_margin,
                           const std::vector<Tree>& trees, const std::array<float, 100>& steps,
                           const std::vector<std::array<float, 9>>& tenths, const std::vector<float>& drift_limits = {});

  const ModelHash& hash() const { return hash_; }
  const ModelFacts& facts() const { return facts_; }
  const FeatureSetPtr& features() const { return features_; }
  const Label& label() const { return label_; }

  // Sum of the trees, bit-identical to XGBoost's margin. `row` comes from Features.
  float margin(std::span<const double> row) const;
  // Calibrated probability of a positive label, from 0 to 1 in steps of 0.01. For directional labels (Label::has_sides) it is the
  // probability that the price rises.
  Ratio confidence(std::span<const double> row) const;

  // The nine decile boundaries of each feature in the training data, used to detect drift in live values.
  const std::vector<std::array<float, 9>>& tenths() const { return tenths_; }
  // The PSI above which each feature counts as drifted. Empty in files of earlier releases.
  const std::vector<float>& drift_limits() const { return drift_limits_; }
  // A model of an earlier release is monitored as it was then: an unchanged price is a negative outcome, as in its training, and
  // any loss above the base rate's demotes it.
  bool has_legacy_monitoring() const { return drift_limits_.empty(); }

 private:
  ModelHash hash_;
  ModelFacts facts_;
  Label label_;
  FeatureSetPtr features_;
  Forest forest_;
  std::array<float, 100> steps_{};  // a margin of at least steps_[k] is a confidence of at least (k + 1) / 100
  std::vector<std::array<float, 9>> tenths_;
  std::vector<float> drift_limits_;
};
using ModelPtr = std::shared_ptr<const Model>;

}  // namespace tally::advice
