// A feature file, YAML or JSON (docs/reference/models.md): read and compiled, and every mistake told with its place in the file.
#pragma once

#include <string>

#include "strategy/advice/feature_set.hpp"
#include "files/yaml_section.hpp"

namespace tally {

// Throws ProfileError, a line for each mistake. `file` is only for messages.
advice::FeatureSetPtr load_features(const std::string& text, const std::string& file);
advice::FeatureSetPtr load_feature_file(const std::string& file);

}  // namespace tally
