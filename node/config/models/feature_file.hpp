// Loading and compiling of a feature file in YAML or JSON (docs/reference/models.md).
#pragma once

#include <string>

#include "strategy/advice/feature_set.hpp"
#include "files/yaml_section.hpp"

namespace tally {

// Throws ProfileError with one line per error, including its position. `file` is used only in messages.
advice::FeatureSetPtr load_features(const std::string& text, const std::string& file);
advice::FeatureSetPtr load_feature_file(const std::string& file);

}  // namespace tally
