// Converts a model in XGBoost's JSON format to our own decision trees.
#include "app/training/xgboost_model.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <cmath>

namespace tally::training {
namespace {

namespace json = boost::json;
using advice::ModelError;
using advice::Tree;

[[noreturn]] void refuse(const std::string& why) { throw ModelError("cannot import the XGBoost model: " + why); }

// Looks up a dotted path such as "learner.gradient_booster.name". Returns null if it is missing.
const json::value* find(const json::value& root, std::string_view path) {
  const json::value* at = &root;
  while (at && !path.empty()) {
    const std::size_t point = std::min(path.find('.'), path.size());
    at = at->is_object() ? at->get_object().if_contains(path.substr(0, point)) : nullptr;
    path.remove_prefix(std::min(point + 1, path.size()));
  }
  return at;
}
const json::value& xgboost_field(const json::value& root, std::string_view path) {
  const json::value* found = find(root, path);
  if (!found) refuse("missing field " + std::string(path));
  return *found;
}
std::string text(const json::value& root, std::string_view path) {
  const json::value& found = xgboost_field(root, path);
  if (!found.is_string()) refuse(std::string(path) + " is not a string");
  return {found.get_string().data(), found.get_string().size()};
}
const json::array& list(const json::value& root, std::string_view path) {
  const json::value& found = xgboost_field(root, path);
  if (!found.is_array()) refuse(std::string(path) + " is not an array");
  return found.get_array();
}

double number(const json::value& value) {
  if (value.is_double()) return value.get_double();
  if (value.is_int64()) return static_cast<double>(value.get_int64());
  refuse("expected a number in a tree");
}
std::int64_t tree_integer(const json::value& value) {
  if (!value.is_int64()) refuse("expected an integer in a tree");
  return value.get_int64();
}

// XGBoost writes the base score as "5E-1", or as "[5E-1]" since version 3.1.
float base_score(std::string written) {
  std::erase_if(written, [](char c) { return c == '[' || c == ']'; });
  float score = 0;
  const auto [end, code] = std::from_chars(written.data(), written.data() + written.size(), score);
  if (code != std::errc() || end != written.data() + written.size()) refuse("invalid base_score '" + written + "'");
  return score;
}

// Maps each of the model's feature indices to its column in our rows.
std::vector<std::int32_t> model_feature_columns(const json::value& root, std::span<const std::string> features) {
  const json::value* const named = find(root, "learner.feature_names");
  std::vector<std::int32_t> columns;
  if (named && named->is_array() && !named->get_array().empty()) {
    for (const json::value& name : named->get_array()) {
      const std::string feature = name.is_string() ? std::string(name.get_string()) : std::string();
      const auto found = std::find(features.begin(), features.end(), feature);
      if (found == features.end()) refuse("the model uses feature '" + feature + "', which the feature file does not define");
      columns.push_back(static_cast<std::int32_t>(found - features.begin()));
    }
    return columns;
  }
  if (const std::string count = text(root, "learner.learner_model_param.num_feature"); count != std::to_string(features.size()))
    refuse("the model uses " + count + " unnamed features, but the feature file defines " + std::to_string(features.size()));
  for (std::size_t i = 0; i < features.size(); ++i) columns.push_back(static_cast<std::int32_t>(i));
  return columns;
}

class TreeReader {
 public:
  TreeReader(const json::value& tree, const std::vector<std::int32_t>& columns)
      : left_(list(tree, "left_children")),
        right_(list(tree, "right_children")),
        indices_(list(tree, "split_indices")),
        conditions_(list(tree, "split_conditions")),
        columns_(columns) {
    const std::size_t size = left_.size();
    if (size == 0 || right_.size() != size || indices_.size() != size || conditions_.size() != size)
      refuse("the model file is invalid: the arrays of a decision tree have different lengths. Train or import the model again");
    if (const json::value* types = find(tree, "split_type"); types && types->is_array())
      for (const json::value& type : types->get_array())
        if (type != json::value(0)) refuse("categorical splits are not supported");
  }

  // Renumbers the nodes breadth-first, so that a node's two children are adjacent and come after it.
  Tree read() {
    std::vector<std::size_t> source_nodes{0};
    for (std::size_t i = 0; i < source_nodes.size(); ++i) {
      const std::size_t node = source_nodes[i];
      const bool leaf = tree_integer(left_[node]) == -1;
      tree_.feature.push_back(leaf ? -1 : column_of(tree_integer(indices_[node])));
      tree_.value.push_back(static_cast<float>(number(conditions_[node])));
      tree_.yes.push_back(leaf ? 0 : static_cast<std::int32_t>(source_nodes.size()));  // index of the left child
      if (leaf) continue;
      source_nodes.push_back(child(left_[node]));
      source_nodes.push_back(child(right_[node]));
      if (source_nodes.size() > left_.size()) refuse("a tree contains a cycle");
    }
    return std::move(tree_);
  }

 private:
  std::int32_t column_of(std::int64_t index) const {
    if (index < 0 || static_cast<std::size_t>(index) >= columns_.size()) refuse("a tree refers to a missing feature");
    return columns_[static_cast<std::size_t>(index)];
  }
  std::size_t child(const json::value& value) const {
    const std::int64_t at = tree_integer(value);
    if (at <= 0 || static_cast<std::size_t>(at) >= left_.size()) refuse("a tree refers to a missing node");
    return static_cast<std::size_t>(at);
  }

  const json::array &left_, &right_, &indices_, &conditions_;
  const std::vector<std::int32_t>& columns_;
  Tree tree_;
};

}  // namespace

XgBoostModel read_xgboost_model(std::string_view bytes, std::span<const std::string> features) {
  boost::system::error_code parse_error;
  const json::value root = json::parse(bytes, parse_error);
  if (parse_error)
    refuse("the file is not valid JSON (" + parse_error.message() + "). Save the model from XGBoost as model.json");
  if (const std::string kind = text(root, "learner.gradient_booster.name"); kind != "gbtree")
    refuse("the booster is " + kind + ", but only gbtree is supported");
  const std::string objective = text(root, "learner.objective.name");
  if (objective != "binary:logistic" && objective != "binary:logitraw" && objective != "reg:logistic")
    refuse("the objective is " + objective + ". Train the model with binary:logistic");
  const float score = base_score(text(root, "learner.learner_model_param.base_score"));
  const std::vector<std::int32_t> columns = model_feature_columns(root, features);
  XgBoostModel model;
  model.base_margin = objective == "binary:logitraw" ? score : -std::log(1.0f / score - 1.0f);
  if (!std::isfinite(model.base_margin)) refuse("base_score must be strictly between 0 and 1");
  for (const json::value& tree : list(root, "learner.gradient_booster.model.trees"))
    model.trees.push_back(TreeReader(tree, columns).read());
  return model;
}

}  // namespace tally::training
