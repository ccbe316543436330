// An account's active configuration. The journal stores the profile and its files as a bundle (node/account/bundle/), which the
// node unpacks to disk. Any process may read the unpacked files.
#pragma once

#include <functional>

#include "messages/bundle.hpp"
#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"

namespace tally {

// The profile's own name in a bundle.
inline const std::string bundled_profile = "profile.yaml";

// The layout of DATA/config/ACCOUNT. The unpacked versions are a cache. The baselines record the contents of the local files when
// the node last loaded them.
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

// Resolves a relative path against the data directory if the file exists there, and otherwise against the working directory.
std::filesystem::path local_file(const DataDirectory& data, const std::string& name);
Profile with_local_files(Profile profile, const DataDirectory& data);

// Returns the path of a file in an unpacked version. It is always inside `folder`, and the files of a strategy keep their
// relative positions. Throws ProfileError.
std::filesystem::path unpacked_file(const std::filesystem::path& folder, const std::string& name);
Profile unpacked_profile(const std::filesystem::path& folder);

// Returns the active profile with its paths resolved. An account without a bundle uses its local files. Throws ProfileError.
Profile profile_in_force(const DataDirectory& data, Symbol account);

}  // namespace tally
