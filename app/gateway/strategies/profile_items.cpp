// Reads and edits one item of the `products` or `strategies` list in a YAML profile (the node's configuration). Comments are kept
// if possible.
#include "app/gateway/strategies/profile_items.hpp"

#include <algorithm>

#include "files/yaml_document.hpp"
#include "files/yaml_section.hpp"

namespace tally {
namespace {

const char* item_name_key(const std::string& list) { return list == "products" ? "product" : "file"; }

// Formats the item as a one-line YAML flow mapping that starts with `first_key`.
std::string item_flow_text(const ProfileItem& item, const std::string& first_key) {
  if (item.begin()->first.empty()) return item.begin()->second;
  std::map<std::pair<bool, std::string>, ProfileItem> members;
  for (const auto& [path, value] : item)
    members[{path.front() != first_key, path.front()}][YamlPath(path.begin() + 1, path.end())] = value;
  std::string text;
  for (const auto& [key, member] : members)
    text.append(text.empty() ? "{" : ", ").append(yaml_scalar(key.second)).append(": ").append(item_flow_text(member, ""));
  return text + '}';
}

struct ItemLines {
  std::size_t begin = 0, end = 0, indent = 0;
};

// The text range of `node`: from its first line through the last following line that is indented further.
ItemLines lines_of_item(const std::string& text, const YAML::Node& node) {
  ItemLines lines{text.rfind('\n', static_cast<std::size_t>(node.Mark().pos)) + 1};
  lines.indent = text.find_first_not_of(' ', lines.begin) - lines.begin;
  for (std::size_t line = lines.begin; line < text.size(); line = text.find('\n', line) + 1) {
    const std::size_t first = text.find_first_not_of(" \r", line);
    if (text[first] == '\n' || text[first] == '#') continue;
    if (line > lines.begin && first - line <= lines.indent) break;
    lines.end = text.find('\n', line) + 1;
  }
  return lines;
}

// Edits the item in the raw text, to keep comments. The caller verifies the result, because this handles only a subset of YAML.
std::string with_item_line(std::string text, const std::string& list, const std::string& name, const ProfileItem& item) {
  if (!text.ends_with('\n')) text += '\n';
  const auto line = [&](std::size_t indent) {
    return item.empty() ? "" : std::string(indent, ' ') + "- " + item_flow_text(item, item_name_key(list)) + '\n';
  };
  const YAML::Node root = yaml_root(text, "the profile");
  const YAML::Node items = root[list];
  if (!items) return text + '\n' + list + ":\n" + line(2);
  ItemLines lines = lines_of_item(text, items);
  if (items.size() == 0) return text.replace(lines.begin, lines.end - lines.begin, list + ":\n" + line(2));
  for (const YAML::Node& node : items) {
    lines = lines_of_item(text, node);
    if (node[item_name_key(list)].Scalar() != name) continue;
    if (item.empty() && items.size() == 1) lines.begin = text.rfind('\n' + list + ':', lines.begin) + 1;
    return text.replace(lines.begin, lines.end - lines.begin, line(lines.indent));
  }
  return text.insert(lines.end, line(lines.indent));
}

}  // namespace

ProfileItem profile_item(const std::string& profile, const std::string& list, const std::string& name) {
  const std::string segment = '[' + name + ']';
  ProfileItem item;
  for (const auto& [path, value] : yaml_values(profile))
    if (path.size() > 2 && path[0] == list && path[1] == segment) item[YamlPath(path.begin() + 2, path.end())] = value;
  return item;
}

std::string with_profile_item(const std::string& profile, const std::string& list, const std::string& name,
                              const ProfileItem& item) {
  const ProfileItem before = profile_item(profile, list, name);
  std::vector<YamlChange> changes;
  const auto change = [&](YamlPath path, std::optional<std::string> value) {
    path.insert(path.begin(), {list, '[' + name + ']'});
    changes.push_back({std::move(path), std::nullopt, std::move(value)});
  };
  for (const auto& [path, value] : before)
    if (!item.contains(path)) change(path, std::nullopt);
  for (const auto& [path, value] : item)
    if (!before.contains(path) || before.at(path) != value) change(path, value);
  std::string changed = with_yaml_changes(profile, changes);
  if (!before.empty() && std::ranges::count(changed, '#') == std::ranges::count(profile, '#')) return changed;
  try {
    std::string patched = with_item_line(profile, list, name, item);
    return yaml_values(patched) == yaml_values(changed) ? patched : changed;
  } catch (const ProfileError&) {
    return changed;
  }
}

}  // namespace tally
