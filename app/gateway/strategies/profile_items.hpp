// Edits of one item in a profile's `products` or `strategies`. They keep the operator's comments if the list is in block style.
#pragma once

#include "node/config/yaml_keys.hpp"

namespace tally {

// YAML values, by their path within the item, such as {"bind", "main"}.
using ProfileItem = std::map<YamlPath, std::string>;

// `name` is the item's product or file. The result is empty if there is no such item.
ProfileItem profile_item(const std::string& profile, const std::string& list, const std::string& name);

// Adds or replaces the item, or removes it if `item` is empty.
std::string with_profile_item(const std::string& profile, const std::string& list, const std::string& name,
                              const ProfileItem& item);

}  // namespace tally
