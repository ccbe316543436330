// Loads a YAML file that defines a model's input features, and reports each error with its line and column.
#include "node/config/models/feature_file.hpp"

#include "strategy/engine/mistake.hpp"
#include "files/yaml_document.hpp"
#include "node/config/scalar_place.hpp"

namespace tally {
namespace {

using advice::FeatureDefinition;
using strategy::Mistake;

FeatureDefinition definition_of(const YAML::Node& root, const std::string& file) {
  if (!root.IsMap()) throw ProfileError(file + ":1:1: a feature file must be a mapping of keys to values");
  FeatureDefinition definition;
  YamlSection top(file, "", root);
  definition.features = top.value<std::string>("features");
  if (top.has("description")) top.value<std::string>("description");
  const auto universe = top.value<std::vector<std::string>>("universe");
  if (universe.size() != 1) top.refuse("universe", "must list exactly one role, such as [main]");
  definition.role = universe.front();
  YamlSection timeframes = top.section("timeframes");
  definition.anchor = timeframes.value<std::string>("anchor");
  if (timeframes.has("coarser")) definition.timeframes = timeframes.value<std::vector<std::string>>("coarser");
  if (timeframes.has("zone")) definition.zone = timeframes.value<std::string>("zone");
  timeframes.finish();
  YamlSection values = top.section("values");
  for (const std::string& name : values.keys()) definition.values.push_back({name, values.value<std::string>(name)});
  if (top.has("columns")) definition.columns = top.value<std::vector<std::string>>("columns");
  top.finish();
  return definition;
}

// Returns the node at a path such as "values.z60" or "columns[0]", or its nearest ancestor if it does not exist.
YAML::Node node_at(const YAML::Node& root, std::string_view path) {
  YAML::Node node;
  node.reset(root);
  while (!path.empty()) {
    const std::size_t end = path.find_first_of(".[]", 1);
    std::string_view key = path.substr(0, end);
    path.remove_prefix(std::min(end, path.size()));
    while (path.starts_with('.') || path.starts_with(']')) path.remove_prefix(1);
    const bool element = key.starts_with('[');
    if (element) key.remove_prefix(1);
    const YAML::Node found = element && node.IsSequence() ? node[std::stoul(std::string(key))]
                             : !element && node.IsMap()   ? std::as_const(node)[std::string(key)]
                                                          : YAML::Node(YAML::NodeType::Undefined);
    if (!found.IsDefined()) break;
    node.reset(found);
  }
  return node;
}

std::string feature_error_line(const Mistake& mistake, const YAML::Node& root, const std::string& text, const std::string& file) {
  const YAML::Node node = node_at(root, mistake.place);
  std::size_t begin = 0;
  for (int line = 0; line < node.Mark().line; ++line) begin = text.find('\n', begin) + 1;
  begin += static_cast<std::size_t>(std::max(node.Mark().column, 0));
  const TextPlace place = place_of(text, node.IsScalar() ? position_in(text, begin, node.Scalar(), mistake.offset) : begin);
  return file + ':' + std::to_string(place.line) + ':' + std::to_string(place.column) + ": " + mistake.problem +
         (mistake.suggestion.empty() ? "" : ". Did you mean '" + mistake.suggestion + "'?");
}

}  // namespace

advice::FeatureSetPtr load_features(const std::string& text, const std::string& file) {
  const YAML::Node root = yaml_root(text, file);
  try {
    return advice::FeatureSet::compile(definition_of(root, file));
  } catch (const strategy::Mistakes& mistakes) {
    std::string lines;
    for (const Mistake& mistake : mistakes.found)
      lines += (lines.empty() ? "" : "\n") + feature_error_line(mistake, root, text, file);
    throw ProfileError(lines);
  }
}

advice::FeatureSetPtr load_feature_file(const std::string& file) { return load_features(yaml_text_of(file), file); }

}  // namespace tally
