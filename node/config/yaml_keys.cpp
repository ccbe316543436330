// Compares and edits YAML documents key by key. A document is flattened into leaves, each a path and a value.
#include "node/config/yaml_keys.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cctype>
#include <set>
#include <span>

#include "files/yaml_document.hpp"
#include "files/yaml_section.hpp"

namespace tally {
namespace {

using YamlLeaves = std::vector<std::pair<YamlPath, std::string>>;

bool is_yaml_item(const std::string& segment) { return segment.starts_with('['); }
bool is_yaml_prefix(const YamlPath& prefix, const YamlPath& path) {
  return std::ranges::mismatch(prefix, path).in1 == prefix.end();
}

std::string yaml_flow_text(const YAML::Node& node) {
  if (node.IsNull()) return "~";
  if (node.IsScalar()) return yaml_scalar(node.Scalar());
  std::string text;
  for (const auto& child : node) {
    if (!text.empty()) text += ", ";
    text += node.IsMap() ? yaml_flow_text(child.first) + ": " + yaml_flow_text(child.second) : yaml_flow_text(child);
  }
  return node.IsMap() ? '{' + text + '}' : '[' + text + ']';
}

// Returns the key whose value uniquely identifies each item of a list, or null if there is none.
const char* yaml_item_key(const YAML::Node& list) {
  if (!list.IsSequence() || list.size() == 0) return nullptr;
  for (const char* key : {"product", "file", "feed"}) {
    std::set<std::string> names;
    for (const YAML::Node& item : list)
      if (item.IsMap() && item[key] && item[key].IsScalar()) names.insert(item[key].Scalar());
    if (names.size() == list.size()) return key;
  }
  return nullptr;
}

struct FlatYaml {
  FlatYaml(const std::string& text, std::string file) : name(std::move(file)) {
    const YAML::Node root = yaml_root(text, name);
    if (!root.IsMap()) throw ProfileError(name + ": must be a mapping of keys to values");
    add({}, root);
  }

  void add(const YamlPath& path, const YAML::Node& node) {
    if (!nodes.emplace(path, node).second) throw ProfileError(name + ": " + yaml_path_text(path) + " is specified twice");
    const auto child_path = [&](std::string segment) {
      YamlPath longer = path;
      longer.push_back(std::move(segment));
      return longer;
    };
    if (node.IsMap() && (node.size() > 0 || path.empty())) {
      for (const auto& child : node) add(child_path(child.first.Scalar()), child.second);
    } else if (const char* key = yaml_item_key(node)) {
      for (const YAML::Node& item : node) add(child_path('[' + item[key].Scalar() + ']'), item);
    } else {
      leaves.emplace_back(path, yaml_flow_text(node));
    }
  }

  std::string name;
  YamlLeaves leaves;
  std::map<YamlPath, YAML::Node> nodes;
};

void change_yaml_leaves(YamlLeaves& leaves, const YamlChange& change) {
  YamlPath path = change.path;
  const auto is_under_path = [&](const auto& leaf) { return is_yaml_prefix(path, leaf.first); };
  const auto existing = std::ranges::find(leaves, path, &YamlLeaves::value_type::first);
  const auto is_empty = [](const std::optional<std::string>& value) { return value == "{}" || value == "[]"; };
  if (existing == leaves.end() && is_empty(change.after ? change.after : change.before) &&
      std::ranges::any_of(leaves, is_under_path))
    return;
  if (!change.after) {
    const std::string item = path.size() > 1 ? path[path.size() - 2] : "";
    const bool is_identifying_key = path.back() == "product" || path.back() == "file" || path.back() == "feed";
    if (is_identifying_key && is_yaml_item(item)) path.pop_back();  // removing the identifying key removes the whole list item
    std::erase_if(leaves, is_under_path);
  } else if (existing != leaves.end()) {
    existing->second = *change.after;
  } else {
    std::erase_if(leaves, [&](const auto& leaf) { return is_under_path(leaf) || is_yaml_prefix(leaf.first, path); });
    leaves.emplace_back(path, *change.after);
  }
}

// Writes leaves that share their first `depth` segments, in block style.
void write_yaml_leaves(std::span<YamlLeaves::value_type> leaves, std::size_t depth, std::string& out) {
  while (!leaves.empty()) {
    const std::string segment = leaves.front().first[depth];
    const auto others = std::ranges::stable_partition(leaves, [&](const auto& leaf) { return leaf.first[depth] == segment; });
    const auto group = leaves.first(leaves.size() - others.size());
    if (out.empty() || out.back() == '\n') out.append(2 * depth, ' ');
    out += is_yaml_item(segment) ? "- " : yaml_scalar(segment) + ':';
    if (group.front().first.size() == depth + 1) {
      out.append(" ").append(group.front().second).append("\n");
    } else {
      if (!is_yaml_item(segment)) out += '\n';
      write_yaml_leaves(group, depth + 1, out);
    }
    leaves = leaves.subspan(group.size());
  }
}

// Edits the text in place, which keeps its comments. It only replaces scalars and inserts keys, so the caller must verify the
// result.
std::string patched_yaml(std::string text, const FlatYaml& document, const std::vector<YamlChange>& changes) {
  std::map<std::size_t, std::pair<std::size_t, std::string>, std::greater<>> patches;  // by position: length and replacement
  for (const YamlChange& change : changes) {
    if (!change.after) continue;
    YamlPath path = change.path;
    std::string value = *change.after, entry;
    for (; !document.nodes.contains(path); path.pop_back()) {
      entry = yaml_scalar(path.back()).append(": ").append(value);
      value = '{' + entry + '}';
    }
    const YAML::Node& node = document.nodes.at(path);
    if (entry.empty() && node.IsScalar()) {
      const auto begin = static_cast<std::size_t>(node.Mark().pos);
      const bool quoted = text.at(begin) == '"' || text.at(begin) == '\'';
      const std::string escaped = yaml_scalar(node.Scalar());
      const bool is_escaped = text.compare(begin, escaped.size(), escaped) == 0;
      patches[begin] = {is_escaped ? escaped.size() : node.Scalar().size() + (quoted ? 2 : 0), value};
    } else if (!entry.empty() && node.IsMap() && node.size() > 0) {
      const YAML::Mark next = std::next(node.begin(), node.size() > 1 ? 1 : 0)->first.Mark();  // insert after the identifying key
      const bool is_flow = node.Style() == YAML::EmitterStyle::Flow;
      entry += is_flow ? ", " : '\n' + std::string(static_cast<std::size_t>(next.column), ' ');
      patches[static_cast<std::size_t>(next.pos)].second += entry;
    }
  }
  for (const auto& [position, patch] : patches) text.replace(position, patch.first, patch.second);
  return text;
}

bool has_yaml_leaves(const std::string& text, const YamlLeaves& leaves) {
  try {
    return yaml_values(text) == std::map<YamlPath, std::string>(leaves.begin(), leaves.end());
  } catch (const ProfileError&) {
    return false;
  }
}

}  // namespace

std::string yaml_path_text(const YamlPath& path) {
  std::string text;
  for (const std::string& segment : path) text.append(text.empty() || is_yaml_item(segment) ? "" : ".").append(segment);
  return text;
}

std::string yaml_scalar(std::string_view text) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '/' || c == '-'; };
  const bool is_reserved = text.empty() || text == "-" || text == "null" || text == "Null" || text == "NULL";
  if (!is_reserved && std::ranges::all_of(text, is_plain)) return std::string(text);
  return boost::json::serialize(boost::json::string_view(text));  // a JSON string is a valid YAML scalar
}

std::map<YamlPath, std::string> yaml_values(const std::string& text, const std::string& name) {
  const FlatYaml document(text, name);
  return {document.leaves.begin(), document.leaves.end()};
}

std::vector<YamlChange> yaml_changes(const std::string& before, const std::string& after, const std::string& name) {
  if (before == after) return {};
  const YamlLeaves from = FlatYaml(before, name).leaves, to = FlatYaml(after, name).leaves;
  const std::map<YamlPath, std::string> old_values(from.begin(), from.end()), new_values(to.begin(), to.end());
  std::vector<YamlChange> changes;
  for (const auto& [path, value] : from)
    if (!new_values.contains(path)) changes.push_back({path, value, std::nullopt});
  for (const auto& [path, value] : to) {
    const auto old = old_values.find(path);
    if (old == old_values.end())
      changes.push_back({path, std::nullopt, value});
    else if (old->second != value)
      changes.push_back({path, old->second, value});
  }
  return changes;
}

std::string with_yaml_changes(const std::string& text, const std::vector<YamlChange>& changes) {
  if (changes.empty()) return text;
  const FlatYaml document(text, "the file");
  YamlLeaves leaves = document.leaves;
  for (const YamlChange& change : changes) change_yaml_leaves(leaves, change);
  if (leaves == document.leaves) return text;
  if (std::string patched = patched_yaml(text, document, changes); has_yaml_leaves(patched, leaves)) return patched;
  std::string written;
  write_yaml_leaves(leaves, 0, written);
  return written;
}

std::string with_yaml_value(const std::string& text, const YamlPath& path, const std::optional<std::string>& value) {
  return with_yaml_changes(text, {{path, std::nullopt, value ? std::optional(yaml_scalar(*value)) : std::nullopt}});
}

}  // namespace tally
