// Prints the report of a trained model: its verdict, walk-forward folds, calibration by confidence decile, and feature
// importance.
#include "app/training/report.hpp"

#include "files/table.hpp"
#include "files/time_text.hpp"

namespace tally::training {

using advice::ModelFacts;

namespace {

std::string minute_of(Time time) { return iso_time(time).substr(0, 16); }

// Formats a score with three decimals: 0.5123 becomes "0.512".
std::string score(Ratio ratio) {
  const std::string text =
      Ratio::from_units((ratio.units() + (ratio.units() < 0 ? -500'000 : 500'000)) / 1'000'000 * 1'000'000).text();
  const std::size_t point = text.find('.');
  return point == std::string::npos ? text + ".000" : text + std::string(4 - (text.size() - point), '0');
}

std::string per_cent(Ratio ratio) {
  const std::int64_t tenths = (ratio.units() + 500'000) / 1'000'000;
  return std::to_string(tenths / 10) + '.' + std::to_string(tenths % 10) + " %";
}

Table folds_of(const ModelFacts& facts) {
  Table table({{"TEST FROM"}, {"UNTIL"}, {"TRAIN SAMPLES", true}, {"TEST SAMPLES", true}, {"POSITIVE", true}, {"AUC", true}});
  for (const advice::Fold& fold : facts.folds)
    table.row({minute_of(fold.from), minute_of(fold.until), std::to_string(fold.trained_rows), std::to_string(fold.rows),
               per_cent(fold.base_rate), score(fold.auc)});
  return table;
}

Table reliability_of(const ModelFacts& facts) {
  Table table({{"CONFIDENCE"}, {"SAMPLES", true}, {"PREDICTED", true}, {"OBSERVED", true}});
  for (std::size_t i = 0; i < facts.reliability.size(); ++i) {
    const advice::Reliability& decile = facts.reliability[i];
    if (decile.rows == 0) continue;
    table.row({std::to_string(i * 10) + " to " + std::to_string(i * 10 + 10) + " %", std::to_string(decile.rows),
               per_cent(decile.said), per_cent(decile.came)});
  }
  return table;
}

Table feature_importance_table(const ModelFacts& facts) {
  Table table({{"FEATURE"}, {"AUC LOST WHEN SHUFFLED", true}});
  for (const advice::FeatureImportance& feature : facts.worth) table.row({feature.feature, score(feature.auc_lost)});
  return table;
}

}  // namespace

void print_report(std::ostream& out, const ModelFacts& facts, bool bold) {
  out << facts.why << "\n\n"
      << facts.label << (facts.strategy.empty() ? "" : " for strategy " + facts.strategy) << ", " << facts.rows << " samples, "
      << per_cent(facts.base_rate) << " positive\nBars from " << minute_of(facts.from) << " to " << minute_of(facts.until) << ", "
      << facts.trainer << ", seed " << facts.seed << ", attempt " << facts.attempts << " on these bars\n";
  if (facts.folds.empty()) return;
  out << '\n';
  folds_of(facts).print(out, bold);
  out << "Out-of-sample AUC: " << score(facts.auc) << ". Random predictions score at least as well in " << per_cent(facts.chance)
      << " of cases.\n";
  if (facts.auc_shuffled)
    out << "With randomly shuffled folds the AUC would be " << score(*facts.auc_shuffled)
        << ". Those folds overlap the training data, so do not rely on that figure.\n";
  out << '\n';
  reliability_of(facts).print(out, bold);
  out << '\n';
  feature_importance_table(facts).print(out, bold);
}

}  // namespace tally::training
