// A read-only view of a journal that reports the number of entries of each read. The observer can end a long pass by throwing.
#pragma once

#include <algorithm>

#include "persistence/journal.hpp"

namespace tally {

class ObservedJournal : public Journal {
 public:
  // `journal` must outlive this object.
  ObservedJournal(const Journal& journal, std::function<void(std::size_t)> observe)
      : journal_(journal), observe_(std::move(observe)) {}

  std::vector<EntryPtr> read(Symbol shard, Offset from, std::size_t count) const override {
    std::vector<EntryPtr> entries = journal_.read(shard, from, count);
    observe_(entries.size());
    return entries;
  }
  void visit(Symbol shard, Offset from, Offset to, const Visit& visitor) const override {
    constexpr Offset piece = 1'024;
    for (to = std::min(to, end(shard)); from <= to; from += piece) {
      const Offset last = std::min(to, from + piece - 1);
      journal_.visit(shard, from, last, visitor);
      observe_(last - from + 1);
    }
  }

  Offset end(Symbol shard) const override { return journal_.end(shard); }
  Offset committed(Symbol shard) const override { return journal_.committed(shard); }
  Offset offset_at(Symbol shard, Time time) const override { return first_recorded_at(*this, shard, time); }
  std::vector<Symbol> shards() const override { return journal_.shards(); }
  std::optional<SnapshotRow> snapshot(Symbol shard, const EntityRef& entity) const override {
    return journal_.snapshot(shard, entity);
  }
  std::vector<SnapshotRow> snapshots(Symbol shard) const override { return journal_.snapshots(shard); }
  Cache& cache() const override { return journal_.cache(); }

  using Journal::append;
  void append(Symbol, Offset, std::span<const EntryPtr>, Commit) override { throw JournalError("this journal is read-only"); }
  void on_commit(Symbol, std::function<void(Offset)>) override {}
  void wait_committed(Symbol, Offset) override {}
  void put_snapshots(Symbol, std::span<const SnapshotRow>) override {}

 private:
  const Journal& journal_;
  std::function<void(std::size_t)> observe_;
};

}  // namespace tally
