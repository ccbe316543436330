// A profile and its files on their way from the command line to a node. The node may be unable to read the operator's folders.
#pragma once

#include "node/account/bundle/config_views.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

class BundleUpload {
 public:
  // `path` is a profile. Each file that it names is looked for beside it, then as local_file() does.
  // Or else it is another file of the version in force. It then replaces only that file and, for a strategy, those that it names.
  // Throws ProfileError.
  BundleUpload(const DataDirectory& data, const std::filesystem::path& path, const std::function<ConfigListing()>& in_force);
  ~BundleUpload();
  BundleUpload(const BundleUpload&) = delete;
  BundleUpload& operator=(const BundleUpload&) = delete;

  std::string name() const { return file_.filename().string(); }  // of a file in the data directory

 private:
  std::filesystem::path file_;
};

// The place of a bundle's file in an exported folder. It never lies outside that folder.
std::filesystem::path exported_file(std::filesystem::path folder, const std::string& name);

}  // namespace tally
