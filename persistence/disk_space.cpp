// Checks for free disk space before RocksDB writes, because it does not recover from a write that hit a full disk.
#include "persistence/disk_space.hpp"

#include <sys/statvfs.h>
#include <unistd.h>

#include "persistence/read_only_journal.hpp"

namespace tally {
namespace {

// Space for a new MANIFEST, the options file, the watermarks and the first writes.
constexpr std::uint64_t bytes_to_open = std::uint64_t{1} << 20;

bool has_free_bytes(const std::filesystem::path& directory, std::uint64_t bytes) {
  struct statvfs disk {};
  if (::statvfs(directory.c_str(), &disk) != 0 || disk.f_blocks == 0) return true;
  const std::uint64_t blocks = ::geteuid() == 0 ? disk.f_bfree : disk.f_bavail;
  return blocks * disk.f_frsize >= bytes;
}

}  // namespace

DiskFull::DiskFull(const std::filesystem::path& directory)
    : JournalError("the disk that holds " + directory.string() +
                   " is full. Free some space and try again. Reading commands and a backup to another disk still work") {}

bool has_room_to_open(const std::filesystem::path& directory) { return has_free_bytes(directory, bytes_to_open); }

// A checkpoint flushes the write-ahead log (untabled_bytes() is its size) to table files, and then copies what was appended in
// the meantime.
bool has_room_to_flush(const std::filesystem::path& journal_directory) {
  return has_free_bytes(journal_directory, 2 * (bytes_to_open + untabled_bytes(journal_directory)));
}

}  // namespace tally
