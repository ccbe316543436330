// The line number of each rule in a strategy file, used to show which rule triggered a signal.
#pragma once

#include <map>
#include <string>

namespace tally {

using RuleLines = std::map<std::string, std::map<std::string, std::size_t>>;  // role -> rule ("long") -> 1-based line

// Returns an empty map if the text has no rules or is not valid YAML.
RuleLines rule_lines(const std::string& text);

}  // namespace tally
