#include "persistence/replication/recovery.hpp"

#include "persistence/consensus/log.hpp"
#include "persistence/entry_changes.hpp"
#include "persistence/log_database.hpp"
#include "persistence/log_walk.hpp"
#include "persistence/replication/identity.hpp"
#include "persistence/replication/stored_group.hpp"
#include "persistence/watermark.hpp"

namespace tally::replication {
namespace {

struct Disk {
  explicit Disk(const std::filesystem::path& journal_directory)
      : self(known_or_new_identity(journal_directory)),
        log(journal_directory, LogDatabase::Mode::write, std::size_t{64} << 20),
        watermark(journal_directory / "watermark"),
        promises(journal_directory / "promises") {}

  const consensus::NodeId self;
  const LogDatabase log;
  Watermark watermark;
  Watermark promises;
};

// One shard's log as it stands on a disk.
struct Standing {
  ShardNumber number = 0;
  Symbol shard;
  GroupRows rows;
  Offset end = 0;
  Offset committed = 0;      // for certain
  consensus::Stored stored;
};

Standing standing_of(const LogDatabase& log, ShardNumber number, Symbol shard) {
  Standing found{number,
                 shard,
                 read_group_rows(log, number, shard),
                 walk_entries(log, number, shard, 1, [](Offset, std::string_view, auto) {}),
                 0,
                 {}};
  const GroupRows& rows = found.rows;
  if (rows.base.index == 0)
    throw JournalError(std::string(shard.text()) +
                       " was never replicated to this node, so it cannot be recovered from here. Recover from another node");
  // The hash chain has committed entries only, and may have one before its commit was noted elsewhere.
  found.committed = std::min(found.end, std::max(rows.marks.offset_at(rows.committed), last_link(log, number, shard).last));
  const Index marked = rows.marks.all().empty() ? 0 : rows.marks.all().back().index;
  found.stored = read_stored(log, number, shard, rows, std::max({rows.base.index, marked, rows.marks.index_of(found.end)}));
  return found;
}

// What is left of the log becomes committed, with this disk as its only member. `batch`: what else is to be true at the same
// time.
void go_on_alone(Disk& disk, const Standing& standing, consensus::Generation generation, rocksdb::WriteBatch& batch) {
  const ShardNumber number = standing.number;
  const Symbol shard = standing.shard;
  consensus::Stored alone = consensus::recovered(standing.stored, {{disk.self, consensus::Duty::voter}});
  alone.hard_state.generation = generation;
  const Promise promise{alone.hard_state, standing.rows.promise.saves + 1};
  rocksdb::ColumnFamilyHandle* const side = disk.log.handle(Family::side);
  batch.Put(side, base_key(number), base_value(shard, alone.base));
  batch.Put(side, promise_key(number), promise_value(shard, promise));
  batch.Put(side, commit_key(number), commit_value(shard, alone.base.index));
  rocksdb::WriteOptions synced;
  synced.sync = true;
  const rocksdb::Status status = disk.log.db().Write(synced, &batch);
  if (!status.ok()) throw JournalError("cannot write the new cluster generation: " + status.ToString());
  disk.promises.raise(number, promise.saves);
}

// Takes away what lies behind `offset`, of the journal and of the consensus log, unless it is committed for certain.
void cut_behind(Offset offset, Standing& standing, const LogDatabase& log, rocksdb::WriteBatch& batch) {
  const Marks& marks = standing.rows.marks;
  const Index last = std::max(standing.rows.committed, marks.index_of(std::clamp(offset, standing.committed, standing.end)));
  const Offset end = marks.offset_at(last);
  LogBatch rows(log, batch);
  EntryChanges entries(log, standing.number);
  read_rows_of(standing.shard, end + 1, [&] { entries.drop(end + 1, standing.end, rows); });
  entries.put(rows);
  for (const Marks::Mark& mark : marks.all()) {
    const log_format::Key key = mark_key(standing.number, mark.index);
    if (mark.index > last) batch.Delete(log.handle(Family::side), {key.data(), key.size()});
  }
  std::erase_if(standing.stored.entries, [&](const consensus::LogEntry& entry) { return entry.index > last; });
  standing.end = standing.committed = end;
}

}  // namespace

std::vector<RecoveredShard> recover_alone(const std::filesystem::path& journal_directory) {
  if (!std::filesystem::exists(journal_directory / "JOURNAL"))
    throw JournalError(journal_directory.string() + " does not contain a journal. Check the path");
  Disk disk(journal_directory);
  std::vector<RecoveredShard> all;
  for (const auto& [number, shard] : read_directory(disk.log)) {
    const Standing standing = standing_of(disk.log, number, shard);
    const consensus::Generation next = standing.stored.hard_state.generation + 1;
    rocksdb::WriteBatch batch;
    go_on_alone(disk, standing, next, batch);
    all.push_back({shard, standing.end, standing.committed, count_of(next)});
  }
  return all;
}

std::vector<RecoveredShard> found_copy(const std::filesystem::path& journal_directory,
                                       const std::map<Symbol, Offset>& committed) {
  if (std::filesystem::exists(journal_directory / "NODE"))
    throw JournalError(journal_directory.string() + " is not a backup copy: it has a NODE file and belongs to a node. Specify a "
                       "directory made by `tally backup`");
  Disk disk(journal_directory);
  std::vector<RecoveredShard> all;
  for (const auto& [number, shard] : read_directory(disk.log)) {
    Standing standing = standing_of(disk.log, number, shard);
    rocksdb::WriteBatch batch;
    const auto known = committed.find(shard);
    const bool others_voted = newest_members(standing.stored).size() > 1;   // else all that was on that disk was committed
    if (others_voted) cut_behind(known == committed.end() ? 0 : known->second, standing, disk.log, batch);
    const consensus::Generation own = fresh_generation() + 1;   // not the first: others may know more of it
    go_on_alone(disk, standing, own, batch);
    disk.watermark.raise(number, standing.end);
    all.push_back({shard, standing.end, standing.end, count_of(own)});
  }
  return all;
}

}  // namespace tally::replication
