// Content-addressed storage of models as DIRECTORY/<sha256>.model. The hash reveals a truncated or corrupt file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "strategy/advice/model.hpp"

namespace tally {

inline constexpr const char* models_directory = "models";  // relative to the working directory

// Returns null if there is no such file. Throws advice::ModelError if the content does not match the hash or is not a model.
advice::ModelPtr load_model(const std::filesystem::path& directory, const ModelHash& hash);

// Writes a model file and returns its hash. An existing file is left unchanged.
ModelHash keep_model(const std::filesystem::path& directory, const std::string& bytes);

// Returns the stored hashes that start with `prefix`, sorted. This lets users abbreviate a hash.
std::vector<ModelHash> models_like(const std::filesystem::path& directory, std::string_view prefix);

}  // namespace tally
