// Tests of training with XGBoost: prediction without the library, reproducible model files, no edge in noise, and the detection
// of a planted pattern.
#include <iostream>
#include <optional>

#include "strategy/engine/compile.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/models/planted.hpp"
#include "tests/support/skip.hpp"
#include "app/training/training.hpp"
#include "app/training/xgboost_model.hpp"

using namespace tally;
using advice::Forest;
using advice::Label;
using advice::Verdict;
using training::Matrix;
using training::XgBoost;

namespace {

const XgBoost* library() {
  static const std::unique_ptr<XgBoost> here = [] {
    try {
      return std::make_unique<XgBoost>();
    } catch (const training::TrainerError& error) {
      skip_test(error.what());
      return std::unique_ptr<XgBoost>();
    }
  }();
  return here.get();
}

// Random numbers of all magnitudes. Some values repeat often, so that rows fall exactly on the trees' split thresholds.
Matrix random_rows(std::uint64_t seed, std::size_t rows, std::size_t columns) {
  advice::Draws draws(seed);
  Matrix matrix{columns, {}};
  for (std::size_t i = 0; i < rows * columns; ++i) {
    const double number = static_cast<double>(draws() >> 11) * 0x1p-53 - 0.5;
    const double sizes[] = {1, 1e-6, 1e6, 0};
    matrix.values.push_back(
        static_cast<float>(draws.below(4) == 0 ? static_cast<double>(draws.below(9)) - 4 : number * sizes[draws.below(4)]));
  }
  return matrix;
}

std::vector<float> labels_for_rows(const Matrix& rows) {
  std::vector<float> yes;
  for (std::size_t i = 0; i < rows.rows(); ++i) yes.push_back(rows.row(i)[0] * rows.row(i)[1] > rows.row(i)[2] ? 1.0f : 0.0f);
  return yes;
}

training::TrainedModel trained(std::uint64_t seed, std::size_t bars, double strength, std::uint64_t attempts = 1) {
  training::TrainingSettings terms;
  terms.program = "tests";
  terms.label = Label::parse("barrier(60m,1.25)");
  terms.embargo_ns = terms.label.horizon_ns;
  terms.attempts = attempts;
  terms.trees.trees = 50;
  const auto features = test::usual_features();
  return training::train(*library(), features,
                         training::barrier_samples(features, terms.label, test::planted_bars(seed, bars, strength), {}, 5), "",
                         terms);
}

}  // namespace

TEST_CASE("Our tree evaluation matches XGBoost's prediction in each of 100,000 rows") {
  if (!library()) return;
  const Matrix rows = random_rows(1, 20'000, 6), others = random_rows(2, 100'000, 6);
  const std::vector<float> yes = labels_for_rows(rows), weights(rows.rows(), 1);
  training::BoostingParameters terms;
  terms.depth = 6;
  const std::string json = library()->train(rows, yes, weights, terms), half = R"("base_score":"5E-1")";
  REQUIRE(json.find(half) != std::string::npos);
  const std::vector<std::string> names{"a", "b", "c", "d", "e", "f"};
  for (const char* base_score_text : {"5E-1", "3E-1"}) {  // external models use their positive rate as the base score
    std::string elsewhere = json;
    elsewhere.replace(json.find(half), half.size(), std::string(R"("base_score":")") + base_score_text + '"');
    const auto model = training::read_xgboost_model(elsewhere, names);
    const Forest forest(model.base_margin, model.trees, names.size());
    const std::vector<float> expected = library()->margins(elsewhere, others);
    REQUIRE(expected.size() == 100'000);
    std::size_t equal = 0;
    for (std::size_t i = 0; i < expected.size(); ++i) equal += forest.margin(others.row(i)) == expected[i] ? 1 : 0;
    CHECK(equal == expected.size());
    CHECK(*std::max_element(expected.begin(), expected.end()) > 0.5f);
  }
}

TEST_CASE("An unsupported XGBoost model is refused with the reason") {
  const std::vector<std::string> names{"a"};
  const auto refused = [&](const std::string& json) -> std::string {
    try {
      training::read_xgboost_model(json, names);
      return "read";
    } catch (const advice::ModelError& error) {
      return std::string(error.what()).substr(std::string("cannot import the XGBoost model: ").size());
    }
  };
  const auto model = [](const std::string& booster, const std::string& objective, const std::string& tree,
                        const std::string& more = "") {
    return R"({"learner":{"gradient_booster":{"name":")" + booster + R"(","model":{"trees":[)" + tree +
           R"(]}},"objective":{"name":")" + objective + R"("},"learner_model_param":{"base_score":"5E-1","num_feature":"1"})" +
           more + "}}";
  };
  const std::string tree =
      R"({"left_children":[1,-1,-1],"right_children":[2,-1,-1],"split_indices":[0,0,0],"split_conditions":[0.5,1,2]})";
  CHECK(refused(model("gbtree", "binary:logistic", tree)) == "read");
  CHECK(refused(model("dart", "binary:logistic", tree)) == "the booster is dart, but only gbtree is supported");
  CHECK(refused(model("gbtree", "reg:squarederror", tree)) ==
        "the objective is reg:squarederror. Train the model with binary:logistic");
  CHECK(refused(model("gbtree", "binary:logistic", tree, R"(,"feature_names":["b"])")) ==
        "the model uses feature 'b', which the feature file does not define");
  std::string round = tree;
  round.replace(round.find("[1,-1,-1]"), 9, "[1,1,-1]");
  round.replace(round.find("[2,-1,-1]"), 9, "[2,2,-1]");
  CHECK(refused(model("gbtree", "binary:logistic", round)) == "a tree contains a cycle");
  CHECK(refused("binf") == "the file is not valid JSON (syntax error). Save the model from XGBoost as model.json");
}

TEST_CASE("The same training twice gives the same file, and another seed another one") {
  if (!library()) return;
  const auto first = trained(1, 6'000, 0.3);
  CHECK(first.bytes == trained(1, 6'000, 0.3).bytes);
  CHECK(first.bytes != trained(2, 6'000, 0.3).bytes);
  const auto model = advice::Model::read(first.bytes, {});
  CHECK(model->facts() == first.facts);
}

TEST_CASE("Training finds no edge in noise, and finds a planted pattern") {
  if (!library()) return;
  int edges = 0;
  for (std::uint64_t seed = 1; seed <= 6; ++seed) edges += trained(seed, 15'000, 0).facts.verdict == Verdict::edge ? 1 : 0;
  CHECK(edges <= 1);
  for (std::uint64_t seed = 1; seed <= 2; ++seed) {
    const auto found = trained(seed, 20'000, 0.3);
    CHECK(found.facts.verdict == Verdict::edge);
    CHECK(found.facts.auc >= Ratio::parse("0.6"));
    CHECK(found.facts.why.starts_with("Edge found: "));
  }
}

TEST_CASE("Confidence is calibrated on out-of-sample bars") {
  if (!library()) return;
  const auto found = trained(1, 30'000, 0.3);
  const auto model = advice::Model::read(found.bytes, {});
  const auto later = training::barrier_samples(model->features(), model->label(), test::planted_bars(9, 30'000, 0.3), {}, 5);
  double predicted_sum = 0, observed_sum = 0, rows = 0;
  for (std::size_t i = 0; i < later.answers.size(); ++i) {
    const std::span<const float> row = later.rows.row(i);
    const Ratio confidence = model->confidence(std::vector<double>(row.begin(), row.end()));
    if (confidence < Ratio::parse("0.6")) continue;
    predicted_sum += static_cast<double>(confidence.units()) / 1e9, observed_sum += later.answers[i].yes ? 1 : 0, ++rows;
  }
  REQUIRE(rows > 200);
  CHECK(observed_sum / rows == Approx(predicted_sum / rows).margin(0.06));
}

TEST_CASE("Too few bars give an uninformative model and the verdict too_few_bars") {
  if (!library()) return;
  const auto few = trained(1, 400, 0);
  CHECK(few.facts.verdict == Verdict::too_few_bars);
  CHECK(few.facts.why.starts_with("Too few bars"));
  CHECK(advice::Model::read(few.bytes, {})->features()->names().size() == 12);
}

TEST_CASE("An entry is labelled by the P&L of its round trip after costs") {
  const auto features = [] {
    advice::FeatureDefinition definition;
    definition.features = "last";
    definition.anchor = "1m";
    definition.values = {{"last", "close"}};
    return advice::FeatureSet::compile(definition);
  }();
  StrategyDefinition definition;
  definition.strategy = SignalSourceId("steps");
  definition.roles = {"main"};
  definition.anchor = "1m";
  definition.rules = {{"main", "close > 10", "close < 5", "close < 10", "", "", "", ""}};
  std::vector<AnchorBar> bars;
  for (const double price : {9.0, 11.0, 12.0, 13.0, 9.0, 12.6, 4.0, 4.0, 8.0, 3.0, 3.0})
    bars.push_back({static_cast<std::int64_t>(bars.size() + 1) * 60 * ns_per_s, 0, {price, price, price, price, 1}});
  const auto program = strategy::compile(definition);
  const auto samples = training::entry_samples(features, *program, 0.1, bars, {});
  // The first trade enters at 12 (signal at 11) and exits at 12.6 (signal at 9). Its 5 % gain is less than the costs. The second
  // goes long at 4 (signal at 12.6), and reverses at once to short at 4 (signal at 4).
  REQUIRE(samples.answers.size() == 3);
  CHECK(samples.rows.row(0)[0] == 11);
  CHECK_FALSE(samples.answers[0].yes);
  CHECK(samples.rows.row(1)[0] == 12.6f);
  CHECK_FALSE(samples.answers[1].yes);
  CHECK(samples.rows.row(2)[0] == 4);
  CHECK(samples.answers[2].answered_at == bars[9].closed_at);
  CHECK(samples.answers[2].yes);  // sold at 4, bought at 3
  CHECK(training::entry_samples(features, *program, 0.04, bars, {}).answers[0].yes);
}
