// Tests of the model file format, its validation, and predictions.
#include <boost/json.hpp>
#include <limits>

#include "strategy/advice/model.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using advice::Model;
using advice::ModelError;
using advice::Tree;

namespace {

advice::FeatureDefinition two_features() {
  advice::FeatureDefinition definition;
  definition.features = "two";
  definition.anchor = "1m";
  definition.values = {{"last", "close"}, {"range", "high - low"}};
  return definition;
}

advice::ModelFacts some_facts() {
  advice::ModelFacts facts;
  facts.program = "tests";
  facts.label = "barrier(1h,1.25)";
  facts.seen_until = Time{5};
  facts.verdict = advice::Verdict::edge;
  facts.base_rate = Ratio::parse("0.4");
  facts.folds = {{Time{1}, Time{2}, 3, 4, Ratio::parse("0.6"), Ratio::parse("0.5")}};
  facts.worth = {{"last", Ratio::parse("-0.01")}};
  return facts;
}

// The first tree gives -1 if last < 10, otherwise 2 if range < 0.1, otherwise 3. The second tree always adds 0.5.
const std::vector<Tree> trees = {{{0, -1, 1, -1, -1}, {10, -1, 0.1f, 2, 3}, {1, 0, 3, 0, 0}}, {{-1}, {0.5f}, {0}}};

std::array<float, 100> even_steps() {  // a margin (raw tree output) of 1 gives a confidence of 0.01
  std::array<float, 100> steps;
  for (std::size_t i = 0; i < steps.size(); ++i) steps[i] = static_cast<float>(i + 1);
  return steps;
}

std::string file() { return Model::write(some_facts(), two_features(), 0.25f, trees, even_steps(), {{}, {}}); }

std::string refused(const std::string& bytes) {
  try {
    Model::read(bytes, {});
    return "read";
  } catch (const ModelError& error) {
    return error.what();
  }
}

std::string with(const char* from, const std::string& to) {
  std::string text = file();
  const auto found = text.find(from);
  REQUIRE(found != std::string::npos);
  return text.replace(found, std::string(from).size(), to);
}

}  // namespace

TEST_CASE("A model is read as it was written") {
  const ModelHash hash(std::string(64, 'a'));
  const auto model = Model::read(file(), hash);
  CHECK(model->hash() == hash);
  CHECK(model->facts() == some_facts());
  CHECK(model->features()->definition() == two_features());
  CHECK(model->label().text() == "barrier(1h,1.25)");
  CHECK(model->margin(std::vector<double>{9.99, 0}) == -0.25f);
  CHECK(model->margin(std::vector<double>{10, 0}) == 2.75f);
  CHECK(model->margin(std::vector<double>{10, 0.2}) == 3.75f);
}

TEST_CASE("Feature values are compared as floats, as in XGBoost") {
  const auto model = Model::read(file(), {});
  CHECK(model->margin(std::vector<double>{11, 0.1}) == 3.75f);          // 0.1f is not below 0.1f
  CHECK(model->margin(std::vector<double>{11, 0.1 - 1e-12}) == 3.75f);  // this value rounds to 0.1f
  CHECK(model->margin(std::vector<double>{11, 0.1f * (1.0 - 1e-6)}) == 2.75f);
}

TEST_CASE("Confidence ranges from 0 to 1 in steps of 0.01") {
  const auto confidence_at = [](float begin) {
    const auto model = Model::read(Model::write(some_facts(), two_features(), begin, {}, even_steps(), {{}, {}}), {});
    return model->confidence(std::vector<double>{1, 1}).text();
  };
  CHECK(confidence_at(-5) == "0");
  CHECK(confidence_at(0.99f) == "0");
  CHECK(confidence_at(1) == "0.01");
  CHECK(confidence_at(62.5f) == "0.62");
  CHECK(confidence_at(1'000) == "1");
}

TEST_CASE("An invalid model file is refused with the reason") {
  CHECK(refused("") == "invalid model file: the file is not valid JSON (incomplete JSON)");
  CHECK(refused("{\"learner\": {}}") == "invalid model file: the file is not a Tallystick model");
  CHECK(refused(with("\"tallystick_model\":1", "\"tallystick_model\":2")) ==
        "invalid model file: unsupported format version. This program reads version 1");
  CHECK(refused(with("high - low", "high - lwo"))
            .starts_with("invalid model file: invalid features: values.range:8: 'lwo' is not defined"));
  const char* bad_node = "the model file is invalid: a tree node refers to a missing node or feature";
  CHECK(refused(with("\"yes\":[1,0,3,0,0]", "\"yes\":[0,0,3,0,0]")).starts_with(bad_node));  // a cycle
  CHECK(refused(with("\"yes\":[1,0,3,0,0]", "\"yes\":[1,0,4,0,0]")).starts_with(bad_node));
  CHECK(refused(with("\"feature\":[0,-1,1,-1,-1]", "\"feature\":[0,-1,2,-1,-1]")).starts_with(bad_node));
  CHECK(refused(with("\"feature\":[0,-1,1,-1,-1]", "\"feature\":[0]"))
            .starts_with("the model file is invalid: the arrays of a decision tree have different lengths"));
  CHECK(refused(with("\"verdict\":\"edge\"", "\"verdict\":\"sure\"")) ==
        "invalid model file: $.verdict: must be one of edge, nothing_here, too_few_bars");
}

TEST_CASE("A model is refused if its features are now computed differently") {
  const std::string hash(advice::FeatureSet::compile(two_features())->hash().text());
  CHECK(refused(with(hash.c_str(), "0123456789abcdef")) ==
        "this version computes the model's features differently from the version that trained it. Retrain the model");
}
