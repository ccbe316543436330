// A directory of feature sets and their datasets, by version. A feature set's version is its hash.
//
//   DIRECTORY/NAME/VERSION/features.yaml    the feature file
//   DIRECTORY/NAME/VERSION/BARS.csv         its values on the bars whose SHA-256 starts with BARS
//
// Invariant: the same feature set and bars give the same dataset, byte for byte.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "app/training/samples.hpp"

namespace tally::training {

inline constexpr const char* feature_store_directory = "feature-store";

struct StoredFeatureSet {
  std::string name;
  std::string version;
  std::filesystem::path definition;
  std::vector<std::filesystem::path> datasets;  // sorted

  std::string reference() const { return name + '@' + version; }
};

struct StoredDataset {
  std::filesystem::path file;
  std::uint64_t rows = 0;
};

class FeatureStore {
 public:
  explicit FeatureStore(std::filesystem::path directory) : directory_(std::move(directory)) {}

  // Stores the text of a feature file and returns its path. An existing version is left unchanged. Throws std::system_error.
  std::filesystem::path add(const advice::FeatureSet& features, const std::string& text) const;
  // Stores one row for each bar on which all features are defined. Call add() first. Throws std::system_error.
  StoredDataset add_dataset(const advice::FeatureSetPtr& features, std::span<const AnchorBar> bars, const Columns& columns) const;

  std::vector<StoredFeatureSet> list() const;  // by name and version

  // Loads a feature file, or a stored set given as NAME@VERSION with a unique prefix of the version. Throws ProfileError.
  advice::FeatureSetPtr load(const std::string& file_or_reference) const;

 private:
  std::filesystem::path folder_of(const advice::FeatureSet& features) const;

  std::filesystem::path directory_;
};

}  // namespace tally::training
