// Models on disk: DIRECTORY/<sha256>.model, named by what they hold, so that a file is whole or is not that model.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "strategy/advice/model.hpp"

namespace tally {

inline constexpr const char* models_directory = "models";  // from where a program is started

// Null where there is no such file. Throws advice::ModelError where it holds something else than its name says, or no model.
advice::ModelPtr load_model(const std::filesystem::path& directory, const ModelHash& hash);

// Writes a model file and returns its name. One that is there already is left as it is.
ModelHash keep_model(const std::filesystem::path& directory, const std::string& bytes);

// All whose name begins with `beginning`, by name: what people type is a few characters.
std::vector<ModelHash> models_like(const std::filesystem::path& directory, std::string_view beginning);

}  // namespace tally
