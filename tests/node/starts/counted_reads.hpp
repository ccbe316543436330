// A journal that counts the entries read from it. Tests use it to measure a query's cost independently of machine load.
#pragma once

#include "persistence/journal.hpp"

namespace tally {

class CountedReads : public Journal {
 public:
  explicit CountedReads(std::shared_ptr<Journal> journal) : journal_(std::move(journal)) {}

  // Returns the number of entries read since the last call.
  std::uint64_t entries() { return read_.exchange(0); }

  using Journal::append;
  void append(Symbol shard, Offset expected, std::span<const EntryPtr> entries, Commit when) override {
    journal_->append(shard, expected, entries, when);
  }
  std::uint64_t take_over(Symbol shard) override { return journal_->take_over(shard); }
  Offset end(Symbol shard) const override { return journal_->end(shard); }
  Offset committed(Symbol shard) const override { return journal_->committed(shard); }
  void on_commit(Symbol shard, std::function<void(Offset)> call) override { journal_->on_commit(shard, std::move(call)); }
  void wait_committed(Symbol shard, Offset offset) override { journal_->wait_committed(shard, offset); }
  std::vector<EntryPtr> read(Symbol shard, Offset from, std::size_t count) const override {
    auto entries = journal_->read(shard, from, count);
    read_ += entries.size();
    return entries;
  }
  void visit(Symbol shard, Offset from, Offset to, const Visit& visit) const override {
    journal_->visit(shard, from, to, [&](const EntryPtr& entry) {
      ++read_;
      visit(entry);
    });
  }
  Offset offset_at(Symbol shard, Time time) const override { return journal_->offset_at(shard, time); }
  std::vector<Symbol> shards() const override { return journal_->shards(); }
  void put_snapshots(Symbol shard, std::span<const SnapshotRow> rows) override { journal_->put_snapshots(shard, rows); }
  std::optional<SnapshotRow> snapshot(Symbol shard, const EntityRef& entity) const override {
    return journal_->snapshot(shard, entity);
  }
  std::vector<SnapshotRow> snapshots(Symbol shard) const override { return journal_->snapshots(shard); }
  Cache& cache() const override { return journal_->cache(); }

 private:
  const std::shared_ptr<Journal> journal_;
  mutable std::atomic<std::uint64_t> read_{0};
};

}  // namespace tally
