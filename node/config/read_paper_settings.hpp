// The section `paper` of a profile.
#pragma once

#include "files/yaml_section.hpp"
#include "node/config/paper_settings.hpp"

namespace tally {

// Throws ProfileError.
PaperSettings read_paper_settings(YamlSection section);

}  // namespace tally
