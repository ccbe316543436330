#include "persistence/atomic_file.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <array>
#include <set>
#include <system_error>
#include <thread>

#include "persistence/open_file.hpp"
#include "persistence/written_file.hpp"

namespace tally {
namespace {

void replace(const std::filesystem::path& file, std::string_view text, int flags, unsigned mode) {
  const FileReplacement replacement{file.string() + ".new", file};
  OpenFile(replacement.staged, O_WRONLY | O_CREAT | flags, mode).write(text);
  replace_files({&replacement, 1});
}

std::string read_until_beyond(const std::filesystem::path& file, std::size_t bytes_max) {
  const OpenFile in(file, O_RDONLY);
  std::string text;
  std::array<char, std::size_t{1} << 16> piece;
  while (const std::size_t size = text.size() > bytes_max ? 0 : in.read(piece)) text.append(piece.data(), size);
  return text;
}

void sync_file_systems(std::span<const FileReplacement> files, std::filesystem::path FileReplacement::*name) {
  std::set<dev_t> synced;
  for (const FileReplacement& file : files) {
    const OpenFile opened(file.*name, O_RDONLY);
    struct stat status {};
    if (::fstat(opened.number(), &status) != 0 || (synced.insert(status.st_dev).second && ::syncfs(opened.number()) != 0))
      throw std::system_error(errno, std::generic_category(), file.target.string());
  }
}

bool is_on_fuse(const std::filesystem::path& directory) {
  struct statfs disk {};
  return ::statfs(directory.c_str(), &disk) == 0 && disk.f_type == FUSE_SUPER_MAGIC;
}

}  // namespace

void sync_written_file(const std::filesystem::path& file) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    try {
      return OpenFile(file, O_RDONLY).sync();
    } catch (const std::system_error& error) {
      if (error.code().value() != ENOENT || !is_on_fuse(file.parent_path()) || std::chrono::steady_clock::now() > deadline) throw;
    }
  }
}

void replace_files(std::span<const FileReplacement> files) {
  // A sync of the file system also waits for other programs' data, so it pays only for many files.
  constexpr std::size_t separate_syncs_max = 200;
  const bool in_bulk = files.size() > separate_syncs_max;
  if (in_bulk)
    sync_file_systems(files, &FileReplacement::staged);
  else
    for (const FileReplacement& file : files) sync_written_file(file.staged);
  std::set<std::filesystem::path> directories;
  for (const FileReplacement& file : files) {
    std::filesystem::rename(file.staged, file.target);
    directories.insert(file.target.parent_path());
  }
  if (in_bulk) return sync_file_systems(files, &FileReplacement::target);
  for (const std::filesystem::path& directory : directories) sync_directory(directory);
}

bool create_durable_directories(const std::filesystem::path& directory) {
  std::filesystem::path existing = directory;
  while (!existing.empty() && !std::filesystem::exists(existing)) existing = existing.parent_path();
  if (!std::filesystem::create_directories(directory)) return false;
  for (auto created = directory; created != existing; created = created.parent_path())
    sync_directory(created.parent_path());
  return true;
}

void write_file_atomically(const std::filesystem::path& file, std::string_view text) { replace(file, text, O_TRUNC, 0644); }

void write_private_file_atomically(const std::filesystem::path& file, std::string_view text) {
  std::filesystem::remove(file.string() + ".new");   // left by a crash, perhaps readable by others
  replace(file, text, O_EXCL, 0600);
}

std::string read_file(const std::filesystem::path& file) { return read_until_beyond(file, std::string::npos); }

std::optional<std::string> read_if_there(const std::filesystem::path& file) { return read_if_there(file, std::string::npos); }

std::optional<std::string> read_if_there(const std::filesystem::path& file, std::size_t bytes_max) {
  try {
    return read_until_beyond(file, bytes_max);
  } catch (const std::system_error&) {
    return std::nullopt;
  }
}

void sync_directory(const std::filesystem::path& directory) try {
  OpenFile(directory.empty() ? std::filesystem::path(".") : directory, O_RDONLY | O_DIRECTORY).sync();
} catch (const std::system_error& error) {
  // Users also write results to network shares that cannot sync a directory, and to folders that they may not list.
  const int code = error.code().value();
  if (code != EINVAL && code != ENOTSUP && code != ENOSYS && code != EACCES) throw;
}

}  // namespace tally
