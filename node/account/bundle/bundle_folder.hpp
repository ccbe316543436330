// The configuration versions (bundles) that a node has unpacked to disk, so that strategies and child processes can read them.
#pragma once

#include <deque>

#include "node/account/bundle/bundle.hpp"
#include "node/config/profile_in_force.hpp"

namespace tally {

class BundleFolder {
 public:
  BundleFolder(const DataDirectory& data, Symbol account) : data_(data), directory_(data, account) {}

  std::filesystem::path current() const { return directory_.current(); }

  // Returns the version's folder. Files that are missing or damaged there are written again.
  std::filesystem::path unpack(const Bundle& bundle) const;
  // Atomically points the current() link to this version, or removes the link if the bundle is empty.
  void publish(const Bundle& bundle);
  // Removes all versions except the most recently published ones, from which a program may still be running.
  void prune() const;

 private:
  DataDirectory data_;
  ConfigDirectory directory_;
  std::deque<std::filesystem::path> published_;
};

// Replaces each path of an unpacked file in `text` with the file's name in the bundle.
std::string with_bundle_names(std::string text, const std::filesystem::path& folder, const Bundle& bundle);

}  // namespace tally
