#include "persistence/private_directory.hpp"

#include <sys/fsuid.h>
#include <sys/stat.h>
#include <unistd.h>

namespace tally {
namespace fs = std::filesystem;

void make_private_directory(const fs::path& directory) {
  fs::create_directories(directory);
  struct stat now {};
  if (::stat(directory.c_str(), &now) != 0 || now.st_uid != ::geteuid() || (now.st_mode & 077) == 0) return;
  fs::permissions(directory, fs::perms::owner_all, fs::perm_options::replace);
}

AsOwnerOf::AsOwnerOf(const fs::path& directory) {
  struct stat now {};
  if (::geteuid() != 0 || ::stat(directory.c_str(), &now) != 0 || now.st_uid == 0) return;
  ::setfsgid(now.st_gid);  // setfsgid and setfsuid affect only the calling thread
  ::setfsuid(now.st_uid);
  changed_ = true;
}

AsOwnerOf::~AsOwnerOf() {
  if (!changed_) return;
  ::setfsuid(::geteuid());
  ::setfsgid(::getegid());
}

}  // namespace tally
