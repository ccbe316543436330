// A profile and its files on their way from the command line to a node. The node may be unable to read the operator's folders.
#pragma once

#include "node/config/data_directory.hpp"

namespace tally {

class BundleUpload {
 public:
  // Looks for each named file beside the profile, then as local_file() does. Throws ProfileError.
  BundleUpload(const DataDirectory& data, const std::filesystem::path& profile);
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
