// The versions of a bundle that a node has unpacked, so that strategies and child processes can read them as files.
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
  // Switches current() to this version in one step, or removes it if the bundle is empty.
  void publish(const Bundle& bundle);
  // Removes all versions except those that were published last, in which a program may still be running.
  void prune() const;

 private:
  DataDirectory data_;
  ConfigDirectory directory_;
  std::deque<std::filesystem::path> published_;
};

// Replaces the paths of the files in an unpacked version by their names.
std::string with_bundle_names(std::string text, const std::filesystem::path& folder, const Bundle& bundle);

}  // namespace tally
