// Read-only view of a journal that no process is writing. Reading never modifies the log, regardless of the reader's file
// permissions. Any number of readers may be open at once, and a starting node waits until they have closed.
//
// Opening performs the same checks as RocksDbJournal. Derived data (snapshots, folds) is saved in the journal's cache for the
// next reader if this user has write access.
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
  // Throws JournalLocked if a writer holds the journal, JournalError if the directory is not a journal, and JournalCorrupt or
  // JournalDamaged if its data is invalid.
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
  // Const version of put_snapshots, for readers. The snapshots must cover committed entries only.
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
  mutable ReadOnlyJournalCache cache_;  // saves its rows before the lock is released
  std::map<Symbol, Shard> shards_;
};

// Size of the write-ahead log that has not been flushed to table files. Every read-only open has to read all of it.
std::uint64_t untabled_bytes(const std::filesystem::path& journal_directory);

}  // namespace tally
