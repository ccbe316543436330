// Owner-only directories, and a scope guard (AsOwnerOf) under which root creates files as a directory's owner.
#include "persistence/private_directory.hpp"

#include <sys/fsuid.h>
#include <sys/stat.h>
#include <unistd.h>

#include "persistence/atomic_file.hpp"

namespace tally {
namespace fs = std::filesystem;

void make_private_directory(const fs::path& directory) {
  create_durable_directories(directory);
  struct stat info {};
  if (::stat(directory.c_str(), &info) != 0 || info.st_uid != ::geteuid() || (info.st_mode & 077) == 0) return;
  fs::permissions(directory, fs::perms::owner_all, fs::perm_options::replace);
}

AsOwnerOf::AsOwnerOf(const fs::path& directory) {
  struct stat info {};
  if (::geteuid() != 0 || ::stat(directory.c_str(), &info) != 0 || info.st_uid == 0) return;
  ::setfsgid(info.st_gid);  // setfsgid and setfsuid affect only the calling thread
  ::setfsuid(info.st_uid);
  changed_ = true;
}

AsOwnerOf::~AsOwnerOf() {
  if (!changed_) return;
  ::setfsuid(::geteuid());
  ::setfsgid(::getegid());
}

}  // namespace tally
