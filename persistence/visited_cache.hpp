// The cache of a read-only journal. Changes are written on destruction, for the next reader. They are dropped if this user
// cannot write, or another process is writing.
#pragma once

#include <filesystem>
#include <map>
#include <mutex>

#include "persistence/rocksdb_cache.hpp"

namespace tally {

class ReadOnlyJournalCache final : public Cache {
 public:
  // The journal must not be opened for writing during its lifetime.
  explicit ReadOnlyJournalCache(const std::filesystem::path& journal_directory);
  ~ReadOnlyJournalCache() override;

  void write(std::span<const CacheRow> puts, std::span<const std::string> removals) override;
  std::optional<std::string> read(std::string_view key) const override;
  std::vector<CacheRow> read_prefix(std::string_view prefix) const override;

 private:
  void save_pending() const;

  const std::filesystem::path journal_;
  std::unique_ptr<RocksDbCache> stored_;
  mutable std::mutex mutex_;
  std::map<std::string, std::optional<std::string>, std::less<>> pending_;  // nullopt marks a removed row
};

}  // namespace tally
