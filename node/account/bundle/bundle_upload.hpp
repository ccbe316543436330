// A temporary file in the data directory that carries a profile and its files from the command line to a node. It is needed
// because the node may be unable to read the operator's folders.
#pragma once

#include "node/account/bundle/config_views.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

class BundleUpload {
 public:
  // If `path` is a profile, each file that it references is searched for next to it, and then by local_file(). `path` may also be
  // another file of the active configuration. The upload then replaces only that file and, for a strategy, the files that it
  // references. Throws ProfileError.
  BundleUpload(const DataDirectory& data, const std::filesystem::path& path, const std::function<ConfigListing()>& in_force);
  ~BundleUpload();
  BundleUpload(const BundleUpload&) = delete;
  BundleUpload& operator=(const BundleUpload&) = delete;

  std::string name() const { return file_.filename().string(); }  // relative to the data directory

 private:
  std::filesystem::path file_;
};

// Returns the path of a configuration file in an export folder. The path is always inside that folder.
std::filesystem::path exported_file(std::filesystem::path folder, const std::string& name);

}  // namespace tally
