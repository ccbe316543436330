// A YAML document as a flat list of keys, so that two documents can be compared and merged key by key.
//
// The items of a list are told apart by their `product`, `file` or `feed`, as in products[SPY].lot. Any other list is one value.
// Values are YAML in a canonical form, so layout, quotes and comments make no difference. Invalid YAML throws ProfileError.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace tally {

using YamlPath = std::vector<std::string>;  // {"products", "[SPY]", "lot"}

struct YamlChange {
  YamlPath path{};
  std::optional<std::string> before{};  // none: the key is added
  std::optional<std::string> after{};   // none: the key is removed
};

std::string yaml_path_text(const YamlPath& path);
std::string yaml_scalar(std::string_view text);  // quoted if necessary

std::map<YamlPath, std::string> yaml_values(const std::string& text, const std::string& name = "the file");

// In the order of the documents, with the removed keys first.
std::vector<YamlChange> yaml_changes(const std::string& before, const std::string& after, const std::string& name = "the file");

// Sets each key to its `after`. Comments and layout are kept if the changes can be made in place.
std::string with_yaml_changes(const std::string& text, const std::vector<YamlChange>& changes);
std::string with_yaml_value(const std::string& text, const YamlPath& path, const std::optional<std::string>& value);

}  // namespace tally
