// The parser for the `fix` section of a broker's configuration.
#pragma once

#include <filesystem>

#include "venues/fix/fix_settings.hpp"
#include "files/yaml_section.hpp"

namespace tally {

// Paths in the section are relative to `folder`. Throws ProfileError.
FixSettings read_fix_settings(YamlSection section, const std::filesystem::path& folder);

}  // namespace tally
