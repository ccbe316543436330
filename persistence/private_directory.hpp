// Directories with investors' data, which only their owner may read.
#pragma once

#include <filesystem>

namespace tally {

// Creates it if necessary, and sets mode 0700 if this user owns it. Another user's directory is unchanged, so that root locks
// nobody out. Throws std::filesystem::filesystem_error.
void make_private_directory(const std::filesystem::path& directory);

// During its lifetime, files that this thread and its new threads create belong to the owner of `directory`. It affects only
// root, whose files the owner could not replace.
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
