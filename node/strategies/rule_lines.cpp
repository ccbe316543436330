// Finds the line number of each rule in a strategy's YAML file, by role (the strategy's name for a product). The role "*" applies
// to every role without rules of its own.
#include "node/strategies/rule_lines.hpp"

#include <yaml-cpp/yaml.h>

namespace tally {

RuleLines rule_lines(const std::string& text) {
  RuleLines lines;
  try {
    const YAML::Node root = YAML::Load(text);
    if (!root.IsMap() || !root["rules"].IsMap()) return lines;
    for (const auto& role : root["rules"]) {
      if (!role.second.IsMap()) continue;
      auto& of_role = lines[role.first.Scalar()];
      const YAML::Node exits = role.second["exits"].IsDefined() ? role.second["exits"] : root["exits"];
      for (const YAML::Node& keys : {YAML::Node(role.second), exits.IsDefined() && exits.IsMap() ? exits : YAML::Node()})
        for (const auto& rule : keys)
          if (rule.first.Scalar() != "exits") of_role[rule.first.Scalar()] = static_cast<std::size_t>(rule.first.Mark().line) + 1;
    }
    if (const auto wildcard = lines.extract("*"); wildcard && root["universe"].IsDefined())
      for (const auto& role : root["universe"]) lines.try_emplace(role.Scalar(), wildcard.mapped());
  } catch (const YAML::Exception&) {  // the file may be half written. Its errors are reported elsewhere
    return {};
  }
  return lines;
}

}  // namespace tally
