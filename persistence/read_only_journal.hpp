// A journal that no process writes, opened to be read: nothing of its log changes, whoever reads it and whatever he may write
// there. Any number of readers at once; a node that wants to start waits until they are gone.
//
// It is checked as RocksDbJournal checks it when it opens. What a reader computed of it (snapshots, folds) is left in its cache
// for the next one, where this user may write.
#pragma once

#include <filesystem>
#include <map>

#include "persistence/log_database.hpp"
#include "persistence/readers_lock.hpp"
#include "persistence/replication/opened_shard.hpp"
#include "persistence/visited_cache.hpp"

namespace tally {

class ReadOnlyJournal final : public Journal {
 public:
  // Throws JournalLocked where a process writes it, JournalError where it is no journal, JournalCorrupt, JournalDamaged.
  explicit ReadOnlyJournal(const std::filesystem::path& directory);

  using Journal::append;
  void append(Symbol shard, Offset expected, std::span<const EntryPtr> entries, Commit when) override;  // throws JournalError
  Offset end(Symbol shard) const override;
  Offset committed(Symbol shard) const override;
  void on_commit(Symbol, std::function<void(Offset)>) override {}
  void wait_committed(Symbol shard, Offset offset) override;
  std::vector<EntryPtr> read(Symbol shard, Offset from, std::size_t count) const override;
  void visit(Symbol shard, Offset from, Offset to, const Visit& visit) const override;
  Offset offset_at(Symbol shard, Time time) const override { return first_recorded_at(*this, shard, time); }
  std::vector<Symbol> shards() const override;

  void put_snapshots(Symbol shard, std::span<const SnapshotRow> rows) override { leave_snapshots(shard, rows); }
  // The same by whoever only reads: of committed entries.
  void leave_snapshots(Symbol shard, std::span<const SnapshotRow> rows) const;
  std::optional<SnapshotRow> snapshot(Symbol shard, const EntityRef& entity) const override;
  std::vector<SnapshotRow> snapshots(Symbol shard) const override;
  Cache& cache() const override { return cache_; }

 private:
  struct Shard {
    log_format::ShardNumber number = 0;
    Offset end = 0;
    Offset committed = 0;
  };

  void open(log_format::ShardNumber number, Symbol name, const replication::SecondRecords& records);
  const Shard* find(Symbol shard) const;

  const std::filesystem::path directory_;
  const ReadersLock lock_;
  const LogDatabase log_;
  mutable VisitedCache cache_;  // leaves its rows before the lock is let go
  std::map<Symbol, Shard> shards_;
};
using JournalAtRest = ReadOnlyJournal;  // released name

// Bytes of the log that are in no table so far: whoever opens it only to read reads all of them, each time.
std::uint64_t untabled_bytes(const std::filesystem::path& journal_directory);

}  // namespace tally
