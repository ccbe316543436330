#include "persistence/staged_directory.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <system_error>

#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

bool is_free(const fs::path& directory) {
  return !fs::exists(directory) || (fs::is_directory(directory) && fs::is_empty(directory));
}

}  // namespace

StagedDirectory::StagedDirectory(const fs::path& directory, Terms terms)
    : directory_(fs::weakly_canonical(fs::absolute(directory))) {
  if (directory_.filename().empty()) directory_ = directory_.parent_path();
  const std::string name = directory.string();
  if (is_free(directory_)) {
    std::error_code mounted;
    fs::remove(directory_, mounted);
    if (mounted) throw DirectoryTaken(name + " cannot be replaced (" + mounted.message() + "). Specify a subdirectory of it");
  } else if (!terms.replaces) {
    throw DirectoryTaken(name + " is not empty. Choose another directory");
  }
  part_ = directory_.parent_path() / ("." + directory_.filename().string() + ".part");
  make_part(terms.shared);
}

void StagedDirectory::make_part(bool shared) {
  const auto take = [this] {
    held_ = OpenFile(part_, O_RDONLY | O_DIRECTORY);
    if (!held_.try_lock()) throw DirectoryTaken("another process is creating " + directory_.string() + ". Wait for it to finish");
  };
  if (fs::exists(part_)) {   // of a process that was killed
    take();
    fs::remove_all(part_);
  }
  create_durable_directories(part_.parent_path());
  // chmod fails on FAT and on many network shares, but mkdir ignores the mode there.
  if (::mkdir(part_.c_str(), shared ? 0777 : 0700) != 0 && errno != EEXIST)
    throw fs::filesystem_error("cannot create directory", part_, std::error_code(errno, std::generic_category()));
  take();
}

StagedDirectory::~StagedDirectory() {
  std::error_code ignored;
  if (!part_.empty()) fs::remove_all(part_, ignored);
}

void StagedDirectory::commit() {
  for (const fs::directory_entry& inside : fs::recursive_directory_iterator(part_)) {
    if (inside.is_directory()) sync_directory(inside.path());
    if (inside.is_regular_file()) OpenFile(inside.path(), O_RDONLY).sync();
  }
  sync_directory(part_);
  if (!fs::exists(directory_)) {
    fs::rename(part_, directory_);
    part_.clear();
  } else if (::renameat2(AT_FDCWD, part_.c_str(), AT_FDCWD, directory_.c_str(), RENAME_EXCHANGE) != 0) {
    if (errno != EINVAL && errno != ENOSYS) throw std::system_error(errno, std::generic_category(), directory_.string());
    fs::remove_all(directory_);   // this file system cannot exchange two names: for a moment there is neither
    fs::rename(part_, directory_);
    part_.clear();
  }
  sync_directory(directory_.parent_path());
  std::error_code left_over;
  if (!part_.empty()) fs::remove_all(part_, left_over);
  part_.clear();
}

}  // namespace tally
