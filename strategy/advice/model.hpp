// A model that was trained or imported: what its file holds, and what it says of a row. The file: docs/internals/formats/model.md.
//
// Laws: the same row gives the same confidence, on every machine and whatever trained it: sums of floats in a fixed order, and a
// table of steps. Nothing in a model changes.
#pragma once

#include <array>

#include "strategy/advice/feature_set.hpp"
#include "strategy/advice/forest.hpp"
#include "strategy/advice/label.hpp"

namespace tally::advice {

// edge: on bars that it had not seen it did better than luck. The others are the usual ones, and such a model is not adopted.
enum class Verdict : std::uint8_t { edge, nothing_here, too_few_bars };
BOOST_DESCRIBE_ENUM(Verdict, edge, nothing_here, too_few_bars)

// One forward test: trained before it, judged in it.
struct Fold {
  Time from, until;  // closes of its first and last row
  std::uint64_t trained_rows = 0, rows = 0;
  Ratio auc;        // 0.5: luck
  Ratio base_rate;  // of yes
  bool operator==(const Fold&) const = default;
};
BOOST_DESCRIBE_STRUCT(Fold, (), (from, until, trained_rows, rows, auc, base_rate))

// One tenth of the confidences that were said, 0 to 0.1 first.
struct Reliability {
  std::uint64_t rows = 0;
  Ratio said;  // on average
  Ratio came;  // share of yes
  bool operator==(const Reliability&) const = default;
};
BOOST_DESCRIBE_STRUCT(Reliability, (), (rows, said, came))

struct FeatureImportance {
  std::string feature;
  Ratio auc_lost;  // where its values are shuffled
  bool operator==(const FeatureImportance&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeatureImportance, (), (feature, auc_lost))
using FeatureWorth = FeatureImportance;  // released name

struct ModelFacts {
  std::string program;    // that wrote the file: "tally 0.1.0"
  std::string trainer;    // "XGBoost 1.7.4", or "imported"
  std::string label;      // "barrier(60m,1.25)"
  std::string strategy;   // whose openings were asked about; empty of barriers
  Time from, until;       // closes of the first and last bar that it was trained on
  Time seen_until;        // with horizon and embargo: what closes no later is no test of it
  std::string bars_hash;  // SHA-256 of those bars
  std::uint64_t rows = 0;
  std::uint64_t seed = 0;
  Ratio base_rate;  // of yes in all rows: what one says without a model
  Verdict verdict = Verdict::nothing_here;
  std::string why;                    // the verdict in one sentence
  Ratio auc;                          // over all folds
  std::optional<Ratio> auc_shuffled;  // of folds that are no test: rows at random. A warning
  Ratio chance;                       // of such an auc by luck: the shift test's p
  std::uint64_t attempts = 1;         // on these bars, this one included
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
  // Of a file's bytes, whose SHA-256 is `hash`. Throws ModelError.
  static std::shared_ptr<const Model> read(std::string_view bytes, const ModelHash& hash);
  // The bytes of a model file. `steps`: see confidence().
  static std::string write(const ModelFacts& facts, const FeatureDefinition& definition, float begin,
                           const std::vector<Tree>& trees, const std::array<float, 100>& steps,
                           const std::vector<std::array<float, 9>>& tenths);

  const ModelHash& hash() const { return hash_; }
  const ModelFacts& facts() const { return facts_; }
  const FeatureSetPtr& features() const { return features_; }
  const Label& label() const { return label_; }

  // The sum of the trees: what XGBoost calls the margin, bit for bit. `row` as Features gives it.
  float margin(std::span<const double> row) const;
  // 0 to 1 in steps of 0.01, calibrated: of all rows with 0.6, six in ten were yes. Of labels with sides it is the confidence in
  // rising (Label::has_sides).
  Ratio confidence(std::span<const double> row) const;

  // Of each feature in training, the nine values between its tenths: from them it is told whether live values have drifted.
  const std::vector<std::array<float, 9>>& tenths() const { return tenths_; }

 private:
  ModelHash hash_;
  ModelFacts facts_;
  Label label_;
  FeatureSetPtr features_;
  Forest forest_;
  std::array<float, 100> steps_{};  // a margin of at least steps_[k] is a confidence of at least (k + 1) / 100
  std::vector<std::array<float, 9>> tenths_;
};
using ModelPtr = std::shared_ptr<const Model>;

}  // namespace tally::advice
