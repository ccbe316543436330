#include "persistence/replication/opened_shard.hpp"

#include "persistence/log_walk.hpp"
#include "persistence/replication/stored_group.hpp"
#include "persistence/wire.hpp"

namespace tally::replication {
namespace {

constexpr std::size_t block_bytes = std::size_t{1} << 20;

}  // namespace

std::string loss_of(Offset end, std::uint64_t saves, const SecondRecords& records) {
  if (end < records.acknowledged)
    return "the log ends before this offset, but entries up to " + std::to_string(records.acknowledged) + " were acknowledged";
  if (saves < records.promised) return "the most recently saved Raft term and vote are lost";
  return {};
}

StoredReplica read_replica(const LogRows& log, ShardNumber number, Symbol name, Offset end) {
  GroupRows group = read_group_rows(log, number, name);
  const Index last_index = std::max(group.marks.index_of(end), group.marks.all().empty() ? 0 : group.marks.all().back().index);
  const bool empty = group.base.index == 0;  // it was never told the log
  if (!empty && last_index < group.base.index)
    throw JournalDamaged(name, end + 1, "the entry is missing, and the log's base index is beyond it");
  StoredReplica stored;
  stored.stored = read_stored(log, number, name, group, last_index);
  stored.committed = group.committed;
  stored.saves = group.promise.saves;
  stored.founding = std::move(group.founding);
  stored.marks = std::move(group.marks);
  return stored;
}

namespace {

// The links of the entries from `from` on.
void check_links(const LogRows& log, ShardNumber number, Symbol name, Offset from) {
  Offset next = from;
  const auto begin = log_format::chain_key(number, from), end = log_format::chain_key(number + 1, 0);
  read_rows_of(name, next, [&] {
    log.scan(Family::side, log_format::view(begin), log_format::view(end), 0, [&](std::string_view key, std::string_view value) {
      const auto parsed = log_format::parse_key('c', key);
      if (!parsed || !log_format::parse_link(name, parsed->offset, value))
        throw JournalDamaged(name, next, "the hash chain link is corrupt");
      next = parsed->offset + 1;
      return true;
    });
  });
}

}  // namespace

OpenedShard open_shard(const LogRows& log, ShardNumber number, Symbol name, const SecondRecords& records, Offset checked) {
  OpenedShard opened;
  opened.link = last_link(log, number, name);
  std::vector<std::shared_ptr<const ValueBlock>> unchained;
  std::shared_ptr<ValueBlock> block;
  const Offset from = std::max<Offset>(checked, 1);
  check_links(log, number, name, from);
  opened.end = walk_entries(log, number, name, from, [&](Offset offset, std::string_view value, std::span<const std::byte>) {
    opened.read_bytes += value.size();
    if (offset <= opened.link.last) return;
    if (!block || block->bytes.size() > block_bytes) {
      block = std::make_shared<ValueBlock>();
      block->first = offset;
      unchained.push_back(block);
    }
    const auto bytes = wire::bytes_of(value);
    block->bytes.insert(block->bytes.end(), bytes.begin(), bytes.end());
    block->sizes.push_back(static_cast<std::uint32_t>(bytes.size()));
  });
  if (opened.end < opened.link.last)
    throw JournalDamaged(name, opened.end + 1, "the entry is missing, and the hash chain extends beyond it");
  opened.stored = read_replica(log, number, name, opened.end);
  // Only committed entries are chained. Earlier releases could overwrite the saved commit index with a lower one.
  if (opened.link.last > 0)
    opened.stored.committed = std::max(opened.stored.committed, opened.stored.marks.index_of(opened.link.last));
  opened.stored.unchained = std::move(unchained);
  opened.loss = loss_of(opened.end, opened.stored.saves, records);
  return opened;
}

}  // namespace tally::replication
