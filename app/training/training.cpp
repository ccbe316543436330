// Trains or imports an XGBoost classifier, tests it walk-forward, calibrates it, and serializes the model file with its metadata
// (ModelFacts).
#include "app/training/training.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

#include "strategy/advice/draws.hpp"
#include "strategy/advice/folds.hpp"
#include "app/training/calibration.hpp"
#include "app/training/drift_limits.hpp"
#include "app/training/xgboost_model.hpp"

namespace tally::training {

using advice::FoldRows;
using advice::Forest;
using advice::LabelOutcome;
using advice::ModelFacts;
using advice::ShiftTestResult;
using advice::Test;
using advice::Verdict;

namespace {

constexpr std::size_t training_rows_min = 50;  // the minimum number of training samples

// Converts `value` to a Ratio, rounded to a multiple of 1 / `parts`.
Ratio ratio(double value, std::int64_t parts = 10'000) {
  return Ratio::from_units(std::llround(value * static_cast<double>(parts)) * (Ratio::whole(1).units() / parts));
}

// Formats a score with three decimals, such as "0.512".
std::string three_decimal_score(double value) {
  const auto thousandths = std::llround(value * 1'000);
  const std::string digits = std::to_string(thousandths % 1'000);
  return std::to_string(thousandths / 1'000) + '.' + std::string(3 - digits.size(), '0') + digits;
}

double positive_label_rate(std::span<const LabelOutcome> answers) {
  if (answers.empty()) return 0.5;
  return static_cast<double>(std::count_if(answers.begin(), answers.end(), [](const LabelOutcome& a) { return a.yes; })) /
         static_cast<double>(answers.size());
}

// One walk-forward fold, with its model and out-of-sample predictions.
struct TestedFold {
  FoldRows rows;
  Forest forest;
  Test test;
};

class Training {
 public:
  Training(const XgBoost* xgboost, const advice::FeatureSetPtr& features, const Samples& samples, const TrainingSettings& terms)
      : xgboost_(xgboost),
        features_(features),
        samples_(samples),
        settings_(terms),
        weights_(advice::weights_of(samples.answers)) {}

  XgBoostModel fit_trees(const std::vector<std::uint32_t>& rows) const {
    Matrix matrix{samples_.rows.columns, {}};
    std::vector<float> yes, weights;
    matrix.values.reserve(rows.size() * matrix.columns);
    for (const std::uint32_t row : rows) {
      const std::span<const float> values = samples_.rows.row(row);
      matrix.values.insert(matrix.values.end(), values.begin(), values.end());
      yes.push_back(samples_.answers[row].yes ? 1.0f : 0.0f);
      weights.push_back(weights_[row]);
    }
    return read_xgboost_model(xgboost_->train(matrix, yes, weights, settings_.trees), features_->names());
  }
  Forest forest_of(const XgBoostModel& model) const { return {model.base_margin, model.trees, samples_.rows.columns}; }

  bool can_train(const std::vector<std::uint32_t>& rows) const {
    const auto yes = std::count_if(rows.begin(), rows.end(), [&](std::uint32_t row) { return samples_.answers[row].yes; });
    return rows.size() >= training_rows_min && yes > 0 && yes < static_cast<std::ptrdiff_t>(rows.size());
  }

  Test predict_rows(const Forest& forest, const std::vector<std::uint32_t>& rows) const {
    Test test;
    for (const std::uint32_t row : rows) {
      test.said.push_back(forest.margin(samples_.rows.row(row)));  // the prediction
      test.yes.push_back(samples_.answers[row].yes ? 1 : 0);       // the label
    }
    return test;
  }

  void add_test(FoldRows rows, Forest forest) {
    std::vector<std::uint32_t> tested(rows.test_end - rows.test_begin);
    std::iota(tested.begin(), tested.end(), rows.test_begin);
    Test test = predict_rows(forest, tested);
    folds_.push_back({std::move(rows), std::move(forest), std::move(test)});
  }

  // The AUC of shuffled k-fold cross-validation, for comparison only. It is inflated, because test rows are adjacent in time to
  // training rows.
  double shuffled_auc() const {
    std::vector<std::uint32_t> order(samples_.answers.size());
    std::iota(order.begin(), order.end(), 0u);
    advice::Draws(settings_.seed).shuffle(order);
    double auc = 0;
    for (std::size_t k = 0; k < settings_.folds; ++k) {
      const auto begin = static_cast<std::ptrdiff_t>(order.size() * k / settings_.folds);
      const auto end = static_cast<std::ptrdiff_t>(order.size() * (k + 1) / settings_.folds);
      const std::vector<std::uint32_t> test(order.begin() + begin, order.begin() + end);
      std::vector<std::uint32_t> rest(order.begin(), order.begin() + begin);
      rest.insert(rest.end(), order.begin() + end, order.end());
      std::sort(rest.begin(), rest.end());
      const Test tested = predict_rows(forest_of(fit_trees(rest)), test);
      auc += advice::auc_of(tested.said, tested.yes) / static_cast<double>(settings_.folds);
    }
    return auc;
  }

  Calibration evaluate(ModelFacts& facts) const {
    std::vector<Test> tests;
    for (const TestedFold& tested : folds_) tests.push_back(tested.test);
    const ShiftTestResult significance = advice::shift_test(tests, settings_.seed);
    facts.auc = ratio(significance.auc);
    facts.chance = ratio(significance.chance, 1'000'000);
    facts.verdict = advice::verdict_of(significance, settings_.attempts);
    facts.why = verdict_text(facts.verdict, significance);
    for (const TestedFold& tested : folds_) facts.folds.push_back(fold_of(tested));
    facts.reliability = reliability(tests);
    facts.worth = feature_importances();
    return calibrated(tests, tests.size());
  }

  ModelFacts facts(const std::string& trainer, const std::string& bars_hash) const {
    ModelFacts facts;
    facts.program = settings_.program;
    facts.trainer = trainer;
    facts.label = settings_.label.text();
    facts.strategy = settings_.strategy;
    facts.from = Time{samples_.from};
    facts.until = Time{samples_.until};
    facts.seen_until = Time{samples_.until + settings_.label.horizon_ns + settings_.embargo_ns};
    facts.bars_hash = bars_hash;
    facts.rows = samples_.answers.size();
    facts.seed = settings_.seed;
    facts.base_rate = ratio(positive_label_rate(samples_.answers));
    facts.attempts = settings_.attempts;
    return facts;
  }

  TrainedModel serialize(ModelFacts facts, const XgBoostModel& model, const Calibration& calibration) const {
    const Matrix no_samples{features_->names().size(), {}};  // a model that is imported without bars still lists every feature
    const Matrix& drift_samples = samples_.drift_samples.rows() == 0 ? no_samples : samples_.drift_samples;
    const auto deciles = deciles_of(drift_samples);
    std::string bytes = advice::Model::write(facts, features_->definition(), model.base_margin, model.trees, calibration.steps(),
                                             deciles, drift_limits_of(drift_samples, deciles));
    return {std::move(facts), std::move(bytes)};
  }

 private:
  // The calibration fitted to the first `count` folds.
  Calibration calibrated(std::span<const Test> tests, std::size_t count) const {
    std::vector<float> weights;
    for (const TestedFold& tested : std::span(folds_).first(count))
      weights.insert(weights.end(), weights_.begin() + tested.rows.test_begin, weights_.begin() + tested.rows.test_end);
    return calibrate(tests.first(count), weights, positive_label_rate(samples_.answers));
  }

  advice::Fold fold_of(const TestedFold& tested) const {
    const std::span<const LabelOutcome> answers =
        std::span(samples_.answers).subspan(tested.rows.test_begin, tested.rows.test_end - tested.rows.test_begin);
    return {Time{answers.front().asked_at},
            Time{answers.back().asked_at},
            tested.rows.train.size(),
            answers.size(),
            ratio(advice::auc_of(tested.test.said, tested.test.yes)),
            ratio(positive_label_rate(answers))};
  }

  // The reliability table. Each fold is calibrated on the folds before it, so the first fold is left out.
  std::vector<advice::Reliability> reliability(std::span<const Test> tests) const {
    struct Decile {
      std::uint64_t rows = 0;
      double predicted = 0, yes = 0;
    };
    std::array<Decile, 10> confidence_deciles;
    for (std::size_t k = 1; k < tests.size(); ++k) {
      const Calibration calibration = calibrated(tests, k);
      for (std::size_t i = 0; i < tests[k].yes.size(); ++i) {
        const double predicted = calibration.of(tests[k].said[i]);
        Decile& decile = confidence_deciles[std::min<std::size_t>(9, static_cast<std::size_t>(predicted * 10))];
        ++decile.rows, decile.predicted += predicted, decile.yes += tests[k].yes[i];
      }
    }
    std::vector<advice::Reliability> out;
    for (const Decile& decile : confidence_deciles) {
      const auto rows = static_cast<double>(std::max<std::uint64_t>(decile.rows, 1));
      out.push_back({decile.rows, ratio(decile.predicted / rows), ratio(decile.yes / rows)});
    }
    return out;
  }

  std::vector<advice::FeatureImportance> feature_importances() const {
    std::vector<advice::FeatureImportance> out;
    double all = 0;
    for (const TestedFold& tested : folds_) all += static_cast<double>(tested.test.yes.size());
    for (std::size_t column = 0; column < samples_.rows.columns; ++column) {
      double auc_loss = 0;
      for (const TestedFold& tested : folds_) {
        const double share = static_cast<double>(tested.test.yes.size()) / all;
        const auto permuted = permuted_margins(tested, column);
        auc_loss += share * (advice::auc_of(tested.test.said, tested.test.yes) - advice::auc_of(permuted, tested.test.yes));
      }
      out.push_back({features_->names()[column], ratio(auc_loss)});
    }
    std::stable_sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.auc_lost > b.auc_lost; });
    return out;
  }

  // The fold's predictions with one feature's values shuffled among its rows, for permutation importance.
  std::vector<float> permuted_margins(const TestedFold& tested, std::size_t column) const {
    std::vector<std::uint32_t> shuffled_rows(tested.test.yes.size());
    std::iota(shuffled_rows.begin(), shuffled_rows.end(), tested.rows.test_begin);
    advice::Draws(settings_.seed + column).shuffle(shuffled_rows);
    std::vector<float> predicted, row;
    for (std::size_t i = 0; i < shuffled_rows.size(); ++i) {
      const std::span<const float> own = samples_.rows.row(tested.rows.test_begin + i);
      row.assign(own.begin(), own.end());
      row[column] = samples_.rows.row(shuffled_rows[i])[column];
      predicted.push_back(tested.forest.margin(row));
    }
    return predicted;
  }

  std::string verdict_text(Verdict verdict, const ShiftTestResult& significance) const {
    std::string score = " The AUC is " + three_decimal_score(significance.auc) + " (0.5 is random).";
    if (settings_.attempts > 1)
      score += " The test allows for " + std::to_string(settings_.attempts) + " attempts on these bars.";
    if (verdict == Verdict::edge) return "Edge found: the model did significantly better than chance out of sample." + score;
    if (verdict == Verdict::nothing_here)
      return "No edge: the model did not do significantly better than chance out of sample." + score;
    if (significance.spread == 0)
      return "Too few bars: there are not enough samples to train and test a model. Provide more bars.";
    const double detectable_auc = advice::smallest_detectable_auc(significance, settings_.attempts);
    const double bars_factor = std::pow((detectable_auc - 0.5) / (advice::auc_worth_finding - 0.5), 2);
    return "Too few bars: the test cannot detect an edge with an AUC below " + three_decimal_score(detectable_auc) + "." + score +
           " Provide about " + std::to_string(static_cast<int>(std::ceil(bars_factor))) + " times as many bars.";
  }

  const XgBoost* xgboost_;
  const advice::FeatureSetPtr& features_;
  const Samples& samples_;
  const TrainingSettings& settings_;
  std::vector<float> weights_;  // one per sample
  std::vector<TestedFold> folds_;
};

}  // namespace

TrainedModel train(const XgBoost& xgboost, const advice::FeatureSetPtr& features, const Samples& samples,
                   const std::string& bars_hash, const TrainingSettings& terms) {
  Training training(&xgboost, features, samples, terms);
  ModelFacts facts = training.facts("XGBoost " + xgboost.version(), bars_hash);
  for (FoldRows& fold : advice::forward_folds(samples.answers, terms.folds, terms.embargo_ns)) {
    if (!training.can_train(fold.train)) continue;
    Forest forest = training.forest_of(training.fit_trees(fold.train));
    training.add_test(std::move(fold), std::move(forest));
  }
  const Calibration calibration = training.evaluate(facts);
  std::vector<std::uint32_t> all(samples.answers.size());
  std::iota(all.begin(), all.end(), 0u);
  if (!training.can_train(all)) return training.serialize(std::move(facts), {}, calibration);
  facts.auc_shuffled = ratio(training.shuffled_auc());
  return training.serialize(std::move(facts), training.fit_trees(all), calibration);
}

TrainedModel import(const std::string& xgboost_model, const advice::FeatureSetPtr& features, const Samples& samples,
                    const std::string& bars_hash, std::int64_t trained_until, const TrainingSettings& terms) {
  const XgBoostModel model = read_xgboost_model(xgboost_model, features->names());
  Training training(nullptr, features, samples, terms);
  ModelFacts facts = training.facts("imported", bars_hash);
  facts.seen_until = std::max(facts.seen_until, Time{trained_until + terms.label.horizon_ns + terms.embargo_ns});
  const auto later = std::find_if(samples.answers.begin(), samples.answers.end(), [&](const LabelOutcome& answer) {
    return answer.asked_at > trained_until + terms.label.horizon_ns + terms.embargo_ns;
  });
  const auto first = static_cast<std::size_t>(later - samples.answers.begin()), rows = samples.answers.size() - first;
  for (std::size_t k = 0; k < terms.folds && rows >= training_rows_min; ++k)
    training.add_test({{},
                       static_cast<std::uint32_t>(first + rows * k / terms.folds),
                       static_cast<std::uint32_t>(first + rows * (k + 1) / terms.folds)},
                      training.forest_of(model));
  const Calibration calibration = training.evaluate(facts);
  if (!samples.answers.empty()) return training.serialize(std::move(facts), model, calibration);
  facts.why = "Not evaluated: no out-of-sample bars were provided.";
  return training.serialize(std::move(facts), model, {1, 0});
}

}  // namespace tally::training
