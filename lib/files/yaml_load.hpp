// YAML::Load with a diagnosis of the two invisible characters that editors and web pages put into a file.
// It also bounds the nesting and the expansion of aliases.
#pragma once

#include <string>

namespace YAML {
class Node;
}

namespace tally {

// Throws YAML::ParserException. Its place and message name a tab in the indentation or a no-break space if that is the cause.
YAML::Node load_yaml(const std::string& text);

}  // namespace tally
