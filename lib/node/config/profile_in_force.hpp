// The configuration in force, as a node unpacks it from the account's journal (node/account/bundle/). Any process may read it.
#pragma once

#include <functional>

#include "messages/bundle.hpp"
#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"

namespace tally {

// The profile's own name in a bundle.
inline const std::string bundled_profile = "profile.yaml";

// DATA/config/ACCOUNT. The versions are a cache. The baselines say what the local files contained when the node last took them.
struct ConfigDirectory {
  ConfigDirectory(const DataDirectory& data, Symbol account)
      : path(std::filesystem::absolute(data.path) / "config" / account.text()) {}

  std::filesystem::path versions() const { return path / "versions"; }
  std::filesystem::path current() const { return path / "current"; }  // a link to one of the versions
  std::filesystem::path profile_baselines() const { return path / "profiles.json"; }
  std::filesystem::path file_baselines() const { return path / "files.json"; }

  std::filesystem::path path;
};

// Visits the path of each file that belongs in the profile's bundle. The visitor may change it.
void for_each_named_file(Profile& profile, const std::function<void(std::string& path, BundleFileKind kind)>& visit);

// A relative path starts at the data directory if the file exists there, and otherwise at the working directory.
std::filesystem::path local_file(const DataDirectory& data, const std::string& name);
Profile with_local_files(Profile profile, const DataDirectory& data);

// The place of a file in an unpacked version. It never lies outside `folder`, and the files of a strategy keep their relative
// positions. Throws ProfileError.
std::filesystem::path unpacked_file(const std::filesystem::path& folder, const std::string& name);
Profile unpacked_profile(const std::filesystem::path& folder);

// The paths in the result name readable files. An account without a bundle has its local files. Throws ProfileError.
Profile profile_in_force(const DataDirectory& data, Symbol account);

}  // namespace tally
