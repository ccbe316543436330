// Stores the feature sets of prediction models and their computed datasets, in DIRECTORY/NAME/VERSION/. The version is a hash.
#include "app/feature_store.hpp"

#include <algorithm>

#include "files/shortest_text.hpp"
#include "files/staged_file.hpp"
#include "files/time_text.hpp"
#include "node/config/models/feature_file.hpp"
#include "persistence/atomic_file.hpp"
#include "app/training/attempts.hpp"

namespace tally::training {
namespace {

constexpr const char* stored_definition_name = "features.yaml";

// Sorted. Empty if `folder` is missing or is a file.
std::vector<std::filesystem::path> paths_in_folder(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> paths;
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(folder, missing)) paths.push_back(entry.path());
  std::sort(paths.begin(), paths.end());
  return paths;
}

}  // namespace

std::filesystem::path FeatureStore::folder_of(const advice::FeatureSet& features) const {
  return directory_ / features.definition().features / std::string(features.hash().text());
}

std::filesystem::path FeatureStore::add(const advice::FeatureSet& features, const std::string& text) const {
  std::filesystem::path file = folder_of(features) / stored_definition_name;
  create_durable_directories(file.parent_path());
  if (!std::filesystem::exists(file)) write_file_atomically(file, text);
  return file;
}

StoredDataset FeatureStore::add_dataset(const advice::FeatureSetPtr& features, std::span<const AnchorBar> bars,
                                        const Columns& columns) const {
  StoredDataset dataset{folder_of(*features) / (bars_hash_of(bars).substr(0, 16) + ".csv")};
  StagedFile out(dataset.file);
  std::string line = "closed_at";
  for (const std::string& name : features->names()) line.append(",").append(name);
  out.line(line);
  advice::Features computed(features);
  replay_features(computed, bars, columns, [&](std::size_t i) {
    if (computed.row().empty()) return;
    line = exact_iso_time(Time{bars[i].closed_at});
    for (const double value : computed.row()) line.append(",").append(shortest_text(value));
    out.line(line);
    ++dataset.rows;
  });
  out.finish();
  out.commit();
  return dataset;
}

std::vector<StoredFeatureSet> FeatureStore::list() const {
  std::vector<StoredFeatureSet> sets;
  for (const std::filesystem::path& named : paths_in_folder(directory_))
    for (const std::filesystem::path& folder : paths_in_folder(named)) {
      StoredFeatureSet set{named.filename().string(), folder.filename().string(), folder / stored_definition_name,
                           paths_in_folder(folder)};
      std::erase_if(set.datasets, [](const std::filesystem::path& file) { return file.extension() != ".csv"; });
      if (std::filesystem::exists(set.definition)) sets.push_back(std::move(set));
    }
  return sets;
}

advice::FeatureSetPtr FeatureStore::load(const std::string& file_or_reference) const {
  const std::string& text = file_or_reference;
  if (text.find('@') == std::string::npos || text.find_first_of("/.") != std::string::npos || std::filesystem::exists(text))
    return load_feature_file(text);
  std::vector<StoredFeatureSet> found = list();
  std::erase_if(found, [&](const StoredFeatureSet& set) { return !set.reference().starts_with(text); });
  if (found.empty())
    throw ProfileError("feature set " + text + " is not stored in " + directory_.string() +
                       ". Run `tally features list` to see the stored versions");
  if (found.size() > 1)
    throw ProfileError(text + " matches " + std::to_string(found.size()) + " stored versions. Specify more of the version");
  const StoredFeatureSet& stored = found.front();
  advice::FeatureSetPtr features = load_feature_file(stored.definition.string());
  if (features->hash().text() != stored.version)
    throw ProfileError(stored.definition.string() + " no longer has the version " + stored.version +
                       ". The file was edited, or this program computes its indicators differently. Store it again");
  return features;
}

}  // namespace tally::training
