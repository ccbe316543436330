// The section `fix` of a broker's file.
#pragma once

#include <filesystem>

#include "venues/fix/fix_settings.hpp"
#include "files/yaml_section.hpp"

namespace tally {

// Throws ProfileError. Files that it names are relative to `folder`.
FixSettings read_fix_settings(YamlSection section, const std::filesystem::path& folder);

}  // namespace tally
