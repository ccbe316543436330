// Directories with investors' data, which only their owner may read.
#pragma once

#include <filesystem>

namespace tally {

// Creates the directory if necessary, and sets mode 0700 if this user owns it. Another user's directory is unchanged, so that
// root does not lock anyone out. Throws std::filesystem::filesystem_error.
void make_private_directory(const std::filesystem::path& directory);

// Scope guard under which this thread and its new threads create files as the owner of `directory`. It has an effect only when
// running as root, because the owner could not replace files that belong to root.
class AsOwnerOf {
 public:
  explicit AsOwnerOf(const std::filesystem::path& directory);
  ~AsOwnerOf();
  AsOwnerOf(const AsOwnerOf&) = delete;
  AsOwnerOf& operator=(const AsOwnerOf&) = delete;

 private:
  bool changed_ = false;
};

}  // namespace tally
