// Reads and writes the JSON file of a gradient-boosted tree model. In the file, "facts" is the training metadata, "begin" the
// base margin, "steps" the margin thresholds of each 0.01 of confidence, and "tenths" each feature's decile boundaries.
#include "strategy/advice/model.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cmath>

#include "strategy/engine/mistake.hpp"
#include "messages/assert.hpp"
#include "messages/json_codec.hpp"

namespace tally::advice {
namespace {

namespace json = boost::json;

constexpr std::int64_t version = 1;

[[noreturn]] void refuse(const std::string& why) { throw ModelError("invalid model file: " + why); }

// ---- writing. Floats are stored as doubles of the same value, so they are read back exactly.

template <class Numbers>
json::array numbers(const Numbers& values) {
  json::array out;
  for (const auto number : values) {
    if constexpr (std::is_same_v<std::remove_cv_t<decltype(number)>, float>)
      out.emplace_back(static_cast<double>(number));
    else
      out.emplace_back(number);
  }
  return out;
}

// ---- reading

const json::value& required_model_field(const json::object& object, std::string_view name) {
  const json::value* found = object.if_contains(name);
  if (!found) refuse("'" + std::string(name) + "' is missing");
  return *found;
}

const json::array& array_of(const json::value& value, std::string_view what) {
  if (!value.is_array()) refuse("'" + std::string(what) + "' is not an array");
  return value.get_array();
}

float float_of(const json::value& value) {
  const double number = value.is_double() ? value.get_double() : value.is_int64() ? static_cast<double>(value.get_int64()) : NAN;
  if (!std::isfinite(number)) refuse("expected a finite number");
  return static_cast<float>(number);
}

std::int32_t int32_of(const json::value& value) {
  if (!value.is_int64() || !std::in_range<std::int32_t>(value.get_int64())) refuse("expected an integer");
  return static_cast<std::int32_t>(value.get_int64());
}

template <std::size_t Size>
std::array<float, Size> floats_of(const json::value& value, std::string_view what) {
  const json::array& from = array_of(value, what);
  if (from.size() != Size)
    refuse("'" + std::string(what) + "' has " + std::to_string(from.size()) + " numbers, expected " + std::to_string(Size));
  std::array<float, Size> out;
  std::transform(from.begin(), from.end(), out.begin(), float_of);
  return out;
}

Tree tree_of(const json::value& value) {
  if (!value.is_object()) refuse("a tree is not a JSON object");
  const json::object& from = value.get_object();
  Tree tree;
  for (const json::value& feature : array_of(required_model_field(from, "feature"), "feature"))
    tree.feature.push_back(int32_of(feature));
  for (const json::value& number : array_of(required_model_field(from, "value"), "value")) tree.value.push_back(float_of(number));
  for (const json::value& yes : array_of(required_model_field(from, "yes"), "yes")) tree.yes.push_back(int32_of(yes));
  return tree;
}

json::value parsed(std::string_view bytes) {
  boost::system::error_code parse_error;
  json::value value = json::parse(bytes, parse_error);
  if (parse_error) refuse("the file is not valid JSON (" + parse_error.message() + ')');
  return value;
}

}  // namespace

std::string Model::write(const ModelFacts& facts, const FeatureDefinition& definition, float base_margin,
                         const std::vector<Tree>& trees, const std::array<float, 100>& steps,
                         const std::vector<std::array<float, 9>>& tenths, const std::vector<float>& drift_limits) {
  json::array written_trees, written_tenths;
  for (const Tree& tree : trees)
    written_trees.push_back(
        json::object{{"feature", numbers(tree.feature)}, {"value", numbers(tree.value)}, {"yes", numbers(tree.yes)}});
  for (const auto& deciles : tenths) written_tenths.push_back(numbers(deciles));
  json::object file{{"tallystick_model", version},
                    {"facts", json_codec::write(facts)},
                    {"features", json_codec::write(definition)},
                    {"features_hash", FeatureSet::compile(definition)->hash().text()},
                    {"begin", static_cast<double>(base_margin)},
                    {"steps", numbers(steps)},
                    {"tenths", std::move(written_tenths)},
                    {"trees", std::move(written_trees)}};
  if (!drift_limits.empty()) file["drift_limits"] = numbers(drift_limits);
  return json::serialize(file) + '\n';
}

std::shared_ptr<const Model> Model::read(std::string_view bytes, const ModelHash& hash) {
  const json::value file = parsed(bytes);
  if (!file.is_object() || !file.get_object().contains("tallystick_model")) refuse("the file is not a Tallystick model");
  const json::object& root = file.get_object();
  if (required_model_field(root, "tallystick_model") != json::value(version))
    refuse("unsupported format version. This program reads version " + std::to_string(version));
  const auto model = std::make_shared<Model>();
  model->hash_ = hash;
  FeatureDefinition definition;
  try {
    json_codec::read(required_model_field(root, "facts"), JsonPath{}, model->facts_);
    json_codec::read(required_model_field(root, "features"), JsonPath{}, definition);
    model->label_ = Label::parse(model->facts_.label);
    model->features_ = FeatureSet::compile(std::move(definition));
  } catch (const JsonError& error) {
    refuse(error.what());
  } catch (const std::invalid_argument& error) {
    refuse(error.what());
  } catch (const strategy::Mistakes& mistakes) {
    refuse(std::string("invalid features: ") + mistakes.what());
  }
  if (required_model_field(root, "features_hash") != json::value(model->features_->hash().text()))
    throw ModelError(
        "this version computes the model's features differently from the version that trained it. Retrain the model");
  model->steps_ = floats_of<100>(required_model_field(root, "steps"), "steps");
  if (!std::is_sorted(model->steps_.begin(), model->steps_.end())) refuse("'steps' is not in ascending order");
  for (const json::value& deciles : array_of(required_model_field(root, "tenths"), "tenths"))
    model->tenths_.push_back(floats_of<9>(deciles, "tenths"));
  if (model->tenths_.size() != model->features_->names().size()) refuse("'tenths' does not match the number of features");
  if (const json::value* limits = root.if_contains("drift_limits")) {
    for (const json::value& limit : array_of(*limits, "drift_limits")) model->drift_limits_.push_back(float_of(limit));
    if (model->drift_limits_.size() != model->tenths_.size()) refuse("'drift_limits' does not match the number of features");
    if (std::ranges::any_of(model->drift_limits_, [](float limit) { return limit <= 0; }))
      refuse("a drift limit is not positive");
  }
  std::vector<Tree> trees;
  for (const json::value& tree : array_of(required_model_field(root, "trees"), "trees")) trees.push_back(tree_of(tree));
  model->forest_ = Forest(float_of(required_model_field(root, "begin")), trees, model->features_->names().size());
  return model;
}

float Model::margin(std::span<const double> row) const {
  TALLY_ASSERT(row.size() == features_->names().size());
  return forest_.margin(row);
}

Ratio Model::confidence(std::span<const double> row) const {
  const auto reached = std::upper_bound(steps_.begin(), steps_.end(), margin(row)) - steps_.begin();
  return Ratio::from_units(reached * Ratio::whole(1).units() / 100);
}

}  // namespace tally::advice
