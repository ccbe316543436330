// Read-only access to a journal that no process is writing. Opening verifies each shard (one account's or venue's log), and
// readers see only committed entries. The watermark files record progress outside the database, so that lost writes are detected.
#include "persistence/read_only_journal.hpp"

#include <algorithm>

#include "persistence/checked_part.hpp"
#include "persistence/journal_directory.hpp"
#include "persistence/journal_opening.hpp"
#include "persistence/log_walk.hpp"
#include "persistence/replication/identity.hpp"
#include "persistence/replication/opened_shard.hpp"
#include "persistence/replication/stored_group.hpp"
#include "persistence/snapshot_rows.hpp"
#include "persistence/watermark.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t read_only_buffer_bytes = std::size_t{64} << 20;
constexpr std::size_t read_only_read_bytes_max = std::size_t{8} << 20;  // limit per read() call

fs::path validated_journal_directory(const fs::path& directory) {
  check_marker(directory);
  replication::require_identity(directory);
  return directory;
}

// Returns the shard's watermark, or 0 if it has none.
std::uint64_t watermark_of_shard(const std::vector<std::uint64_t>& marks, log_format::ShardNumber number) {
  return number < marks.size() ? marks[number] : 0;
}

}  // namespace

ReadOnlyJournal::ReadOnlyJournal(const fs::path& directory)
    : directory_(validated_journal_directory(directory)),
      lock_(directory),
      log_(directory, LogDatabase::Mode::read, read_only_buffer_bytes),
      cache_(directory) {
  const auto acknowledged = Watermark::read_all(directory / "watermark");
  const auto promised = Watermark::read_all(directory / "promises");
  const auto names = read_directory(log_);
  check_directory(log_, names);
  for (const auto& [number, name] : names)
    open(number, name, {watermark_of_shard(acknowledged, number), watermark_of_shard(promised, number)});
}

void ReadOnlyJournal::open(log_format::ShardNumber number, Symbol name, const replication::SecondRecords& watermarks) {
  const Offset verified_offset = checked_part::end(cache_, log_, number, name);
  const replication::OpenedShard opened = replication::open_shard(log_, number, name, watermarks, verified_offset);
  if (!opened.loss.empty()) throw JournalDamaged(name, opened.end + 1, opened.loss);
  if (checked_part::is_worth_keeping(verified_offset, opened.link.last, opened.read_bytes))
    checked_part::put(cache_, name, opened.link);
  // As in RocksDbJournal: if this node is the only member, every stored entry is committed.
  const auto members = replication::newest_members(opened.stored.stored);
  const auto self = replication::stored_identity(directory_);
  const bool is_only_member = self && members.size() == 1 && members.front() == consensus::Member{*self, consensus::Duty::voter};
  const Offset committed =
      is_only_member ? opened.end : std::min(opened.end, opened.stored.marks.offset_at(opened.stored.committed));
  shards_[name] = {number, opened.end, committed};
  snapshot_rows::remove_foreign(cache_, name, committed, [&](Offset offset) { return read(name, offset, 1).at(0); });
}

const ReadOnlyJournal::Shard* ReadOnlyJournal::find(Symbol shard) const {
  const auto it = shards_.find(shard);
  return it == shards_.end() ? nullptr : &it->second;
}

void ReadOnlyJournal::append(Symbol, Offset, std::span<const EntryPtr>, Commit) {
  throw JournalError("cannot append: the journal is open read-only. Start tallyd to record commands");
}

// An entry that is not known to be committed may still be replaced by another leader's, so readers do not see it.
Offset ReadOnlyJournal::end(Symbol shard) const { return committed(shard); }

Offset ReadOnlyJournal::committed(Symbol shard) const {
  const Shard* found = find(shard);
  return found ? found->committed : 0;
}

void ReadOnlyJournal::wait_committed(Symbol shard, Offset offset) {
  if (offset > committed(shard)) throw JournalError("cannot wait for a new entry: the journal is open read-only");
}

std::vector<EntryPtr> ReadOnlyJournal::read(Symbol shard, Offset from, std::size_t count) const {
  const Shard* found = find(shard);
  if (!found || from == 0 || from > found->committed || count == 0) return {};
  const Offset end_offset = count <= found->committed - from ? from + count : found->committed + 1;
  return read_entries(log_, found->number, shard, from, end_offset, read_only_read_bytes_max);
}

void ReadOnlyJournal::visit(Symbol shard, Offset from, Offset to, const Visit& visit) const {
  const Shard* found = find(shard);
  if (!found || from == 0 || from > std::min(to, found->committed)) return;
  visit_entries(log_, found->number, shard, from, std::min(to, found->committed) + 1, SIZE_MAX, visit);
}

std::vector<Symbol> ReadOnlyJournal::shards() const {
  std::vector<Symbol> names;
  for (const auto& [name, shard] : shards_)
    if (shard.end > 0) names.push_back(name);
  return names;
}

// Caches entity snapshots for later readers, with a fingerprint ("witness") of the newest entry that they cover.
void ReadOnlyJournal::leave_snapshots(Symbol shard, std::span<const SnapshotRow> rows) const {
  Offset newest = 0;
  for (const SnapshotRow& row : rows) newest = std::max(newest, row.offset);
  if (newest == 0 || newest > committed(shard)) return;
  snapshot_rows::put_witness(cache_, shard, *read(shard, newest, 1).at(0));
  snapshot_rows::put(cache_, shard, rows);
}

std::optional<Journal::SnapshotRow> ReadOnlyJournal::snapshot(Symbol shard, const EntityRef& entity) const {
  return snapshot_rows::newest(cache_, shard, entity);
}
std::vector<Journal::SnapshotRow> ReadOnlyJournal::snapshots(Symbol shard) const {
  return snapshot_rows::newest_of_each(cache_, shard);
}

// The size of the write-ahead log that has not been flushed to table files.
std::uint64_t untabled_bytes(const fs::path& journal_directory) {
  std::uint64_t bytes = 0;
  std::error_code ignored_error;
  for (const fs::directory_entry& file : fs::directory_iterator(journal_directory / "data", ignored_error))
    if (file.path().extension() == ".log") bytes += file.file_size(ignored_error);
  return bytes;
}

}  // namespace tally
