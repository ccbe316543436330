// The cache of a journal that is open read-only. Changes are buffered in memory, and saved on destruction for the next reader.
#include "persistence/visited_cache.hpp"

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include "persistence/disk_space.hpp"
#include "persistence/open_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {

ReadOnlyJournalCache::ReadOnlyJournalCache(const std::filesystem::path& journal_directory)
    : journal_(journal_directory), stored_(std::make_unique<RocksDbCache>(journal_directory / "cache")) {}

ReadOnlyJournalCache::~ReadOnlyJournalCache() {
  if (pending_.empty()) return;
  stored_.reset();
  try {
    save_pending();
  } catch (const std::exception& error) {
    spdlog::debug("cannot save the cache for later readers: {}", error.what());
  }
}

// Writes the pending changes under an exclusive lock, because a second process that found the cache in use would treat it as
// corrupt.
void ReadOnlyJournalCache::save_pending() const {
  const AsOwnerOf owner(journal_);
  if (!has_room_to_open(journal_)) return;
  const std::filesystem::path directory = journal_ / "cache";
  std::filesystem::create_directories(directory);
  if (::faccessat(AT_FDCWD, directory.c_str(), W_OK, AT_EACCESS) != 0) return;
  const OpenFile lock_file(directory, O_RDONLY | O_DIRECTORY);
  if (!lock_file.try_lock()) return;
  std::vector<CacheRow> puts;
  std::vector<std::string> removals;
  for (const auto& [key, value] : pending_) {
    if (value)
      puts.push_back({key, *value});
    else
      removals.push_back(key);
  }
  RocksDbCache(directory, journal_ / "log").write(puts, removals);
}

void ReadOnlyJournalCache::write(std::span<const CacheRow> puts, std::span<const std::string> removals) {
  std::lock_guard lock(mutex_);
  for (const CacheRow& row : puts) pending_.insert_or_assign(row.key, row.value);
  for (const std::string& key : removals) pending_.insert_or_assign(key, std::nullopt);
}

std::optional<std::string> ReadOnlyJournalCache::read(std::string_view key) const {
  {
    std::lock_guard lock(mutex_);
    if (const auto it = pending_.find(key); it != pending_.end()) return it->second;
  }
  return stored_->read(key);
}

std::vector<CacheRow> ReadOnlyJournalCache::read_prefix(std::string_view prefix) const {
  std::map<std::string, std::string> rows;
  for (CacheRow& row : stored_->read_prefix(prefix)) rows.emplace(std::move(row.key), std::move(row.value));
  {
    std::lock_guard lock(mutex_);
    for (auto it = pending_.lower_bound(prefix); it != pending_.end() && it->first.starts_with(prefix); ++it) {
      if (it->second)
        rows.insert_or_assign(it->first, *it->second);
      else
        rows.erase(it->first);
    }
  }
  std::vector<CacheRow> found;
  for (auto& [key, value] : rows) found.push_back({key, std::move(value)});
  return found;
}

}  // namespace tally
