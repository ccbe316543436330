#include "persistence/journal_directory.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "persistence/atomic_file.hpp"
#include "persistence/disk_space.hpp"
#include "persistence/journal_opening.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/verify.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view marker_text = "tallystick journal, format 2\n";
constexpr std::string_view packed_marker_text = "tallystick journal, format 4\n";   // no flipped bit makes one of the other

bool is_packed(const fs::path& directory) {
  return fs::exists(directory / "JOURNAL") && read_file(directory / "JOURNAL") == packed_marker_text;
}

}  // namespace

bool holds_data(const fs::path& directory) {
  const fs::path data = directory / "data";
  if (!fs::exists(data)) return false;
  return std::any_of(fs::directory_iterator(data), fs::directory_iterator(), [](const fs::directory_entry& file) {
    return file.path().extension() == ".sst" || (file.path().extension() == ".log" && file.file_size() > 0);
  });
}

namespace {

// A database that lost its CURRENT file would be begun anew without a word: so only what has no marker and no data is
// created, and what has a marker must open.
LogDatabase::Mode mode_for(const fs::path& directory) {
  const fs::path marker = directory / "JOURNAL";
  if (!fs::exists(marker)) {
    if (holds_data(directory))
      throw JournalCorrupt(directory.string() + " contains data but no JOURNAL file. Check the path, or restore a backup");
    return LogDatabase::Mode::create;
  }
  check_marker(directory);
  return LogDatabase::Mode::write;
}

// Only RocksDB's message still shows the conflict if the other process has released the lock since.
bool is_lock_conflict(const JournalError& error) {
  const std::string_view message = error.what();
  return message.find("While lock file") != std::string_view::npos &&
         message.find(std::strerror(EAGAIN)) != std::string_view::npos;
}

}  // namespace

LogDatabase open_log(const fs::path& directory, std::size_t write_buffer_bytes) {
  make_private_directory(directory);
  for (const char* part : {"data", "cache", "log"}) fs::create_directories(directory / part);
  const LogDatabase::Mode mode = mode_for(directory);
  for (bool first = true;; first = false) {
    try {
      return LogDatabase(directory, mode, write_buffer_bytes);
    } catch (const JournalError& error) {
      if (is_lock_conflict(error) || is_journal_held(directory)) throw JournalLocked(error.what());
      if (dynamic_cast<const DiskFull*>(&error)) throw;
      if (first) continue;  // whoever held it may have let go before this was asked
      if (mode == LogDatabase::Mode::write)
        for (const ShardReport& shard : verify(directory).shards)
          if (shard.first_bad) throw JournalDamaged(shard.name, *shard.first_bad, shard.why + "; " + error.what());
      throw;
    }
  }
}

void check_marker(const fs::path& directory) {
  const fs::path marker = directory / "JOURNAL";
  if (!fs::exists(marker)) throw JournalCorrupt(directory.string() + " is not a journal: it has no JOURNAL file. Check the path");
  if (read_file(marker) != marker_text && !is_packed(directory))
    throw JournalCorrupt(marker.string() +
                         ": unsupported journal format. Use the version of Tallystick that wrote it, or a newer one");
}

void mark_as_journal(const fs::path& directory) {
  if (!fs::exists(directory / "JOURNAL")) write_file_atomically(directory / "JOURNAL", marker_text);
}

void mark_as_packed(const fs::path& directory) {
  if (!is_packed(directory)) write_file_atomically(directory / "JOURNAL", packed_marker_text);
}

}  // namespace tally
