// Where each rule stands in a strategy file, for whoever shows which one decided.
#pragma once

#include <map>
#include <string>

namespace tally {

using RuleLines = std::map<std::string, std::map<std::string, std::size_t>>;  // role, rule ("long"): line, from 1

// Empty where the text has no rules, or is no YAML.
RuleLines rule_lines(const std::string& text);

}  // namespace tally
