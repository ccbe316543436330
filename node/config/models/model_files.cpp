// Content-addressed storage of trained models as DIRECTORY/<sha256>.model.
#include "node/config/models/model_files.hpp"

#include <algorithm>

#include "messages/hex.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

constexpr std::string_view model_file_extension = ".model";

std::filesystem::path file_of(const std::filesystem::path& directory, const ModelHash& hash) {
  return directory / (std::string(hash.text()) + std::string(model_file_extension));
}

ModelHash hash_of(std::string_view bytes) { return ModelHash(to_hex(sha256(std::as_bytes(std::span(bytes))))); }

}  // namespace

advice::ModelPtr load_model(const std::filesystem::path& directory, const ModelHash& hash) {
  const std::filesystem::path file = file_of(directory, hash);
  const auto bytes = read_if_there(file);
  if (!bytes) return nullptr;
  if (hash_of(*bytes) != hash)
    throw advice::ModelError(
        file.string() +
        " is corrupt: its content does not match the hash in its name. Restore the file, or train the model again");
  try {
    return advice::Model::read(*bytes, hash);
  } catch (const advice::ModelError& error) {
    throw advice::ModelError(file.string() + ": " + error.what());
  }
}

// Stores a model and returns its hash.
ModelHash keep_model(const std::filesystem::path& directory, const std::string& bytes) {
  const ModelHash hash = hash_of(bytes);
  const std::filesystem::path file = file_of(directory, hash);
  create_durable_directories(directory);
  if (!std::filesystem::exists(file)) write_file_atomically(file, bytes);
  return hash;
}

std::vector<ModelHash> models_like(const std::filesystem::path& directory, std::string_view prefix) {
  std::vector<ModelHash> found;
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(directory, missing)) {
    const std::string name = entry.path().filename().string();
    if (name.size() == ModelHash::length_max + model_file_extension.size() && name.ends_with(model_file_extension) &&
        name.starts_with(prefix))
      found.emplace_back(std::string_view(name).substr(0, ModelHash::length_max));
  }
  std::sort(found.begin(), found.end());
  return found;
}

}  // namespace tally
