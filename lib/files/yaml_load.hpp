// A wrapper around YAML::Load that diagnoses tabs and no-break spaces, which editors and web pages put into files. It also limits
// nesting and alias expansion.
#pragma once

#include <string>

namespace YAML {
class Node;
}

namespace tally {

// Throws YAML::ParserException. If the cause is a tab in the indentation or a no-break space, the exception points to it.
YAML::Node load_yaml(const std::string& text);

}  // namespace tally
