#include "persistence/log_walk.hpp"

#include "persistence/entry_row.hpp"
#include "persistence/journal_opening.hpp"
#include "persistence/reused_entry.hpp"
#include "persistence/wire.hpp"

namespace tally {

Offset walk_values(const LogRows& log, log_format::ShardNumber number, Symbol shard, Offset from, Offset beyond,
                   std::size_t readahead_bytes, const VisitValue& visit) {
  // A row stands under its last offset: the first one is the one that `from` is in.
  const log_format::Key begin = log_format::entry_key(number, from);
  const log_format::Key end = log_format::entry_key(number + 1, 0);
  Offset next = from;
  const auto take_row = [&](std::string_view key, std::string_view row) {
    const auto parsed = log_format::parse_key('e', key);
    RowValues values(parsed ? parsed->offset : 0, row);
    if (!values.fits()) throw JournalDamaged(shard, next, "the row is corrupt");
    if (next == from)
      while (values.next() < from) values.take();
    if (values.next() != next) throw JournalDamaged(shard, next, "the entry is missing");
    bool more = true;
    for (; more && !values.at_end() && next < beyond; ++next) more = visit(next, values.take());
    return more && next < beyond;
  };
  if (from < beyond)
    read_rows_of(shard, next, [&] {
      log.scan(Family::entries, log_format::view(begin), log_format::view(end), readahead_bytes, take_row);
    });
  return next;
}

std::vector<EntryPtr> read_entries(const LogRows& log, log_format::ShardNumber number, Symbol shard, Offset from, Offset beyond,
                                   std::size_t bytes_max) {
  std::vector<EntryPtr> entries;
  std::size_t bytes = 0;
  walk_values(log, number, shard, from, beyond, 0, [&](Offset offset, std::string_view value) {
    entries.push_back(log_format::read_entry_value(shard, offset, value));
    return (bytes += value.size()) < bytes_max;
  });
  if (entries.empty()) throw JournalDamaged(shard, from, "the entry is missing");
  return entries;
}

Offset visit_entries(const LogRows& log, log_format::ShardNumber number, Symbol shard, Offset from, Offset beyond,
                     std::size_t bytes_max, const Journal::Visit& visit) {
  constexpr Offset many = 1'000;  // worth reading ahead
  ReusedEntry entry;
  std::size_t bytes = 0;
  const Offset next = walk_values(log, number, shard, from, beyond, beyond - from >= many ? std::size_t{2} << 20 : 0,
                                  [&](Offset offset, std::string_view value) {
                                    log_format::read_entry_value(shard, offset, value, entry.next());
                                    visit(entry.shown());
                                    return (bytes += value.size()) < bytes_max;
                                  });
  if (next == from) throw JournalDamaged(shard, from, "the entry is missing");
  return next;
}

std::map<log_format::ShardNumber, Symbol> read_directory(const LogRows& log) {
  std::map<log_format::ShardNumber, Symbol> names;
  try {
    log.scan(Family::side, "d", "e", 0, [&](std::string_view key, std::string_view value) {
      if (value.size() != sizeof(log_format::ShardNumber))
        throw JournalCorrupt("a row of the journal's shard directory is corrupt. Restore a backup");
      names[wire::read_be<log_format::ShardNumber>(value.data())] = Symbol(key.substr(1));
      return true;
    });
  } catch (const RowsUnreadable& unreadable) {
    throw JournalCorrupt(std::string("cannot read the journal's shard directory: ") + unreadable.what());
  }
  return names;
}

void check_directory(const LogRows& log, const std::map<log_format::ShardNumber, Symbol>& directory) {
  log_format::Key from = log_format::entry_key(0, 0);
  for (bool more = true; more;) {
    more = false;
    try {
      log.scan(Family::entries, log_format::view(from), "f", 0, [&](std::string_view key, std::string_view) {
        const auto parsed = log_format::parse_key('e', key);
        if (!parsed || !directory.contains(parsed->shard))
          throw JournalCorrupt("the journal is corrupt: it contains entries of a shard that is not in its shard directory. "
                               "Restore a backup");
        from = log_format::entry_key(parsed->shard + 1, 0);
        more = true;
        return false;
      });
    } catch (const RowsUnreadable& unreadable) {
      throw JournalCorrupt(std::string("cannot read the journal's entries: ") + unreadable.what());
    }
  }
}

log_format::Link last_link(const LogRows& log, log_format::ShardNumber number, Symbol shard) {
  const log_format::Key first = log_format::chain_key(number, 0);
  const log_format::Key beyond = log_format::chain_key(number + 1, 0);
  std::optional<LogRows::Row> row;
  try {
    row = log.last(Family::side, log_format::view(first), log_format::view(beyond));
  } catch (const RowsUnreadable& unreadable) {
    throw JournalCorrupt(std::string("cannot read the journal's hash chain: ") + unreadable.what());
  }
  if (!row) return {};
  const auto key = log_format::parse_key('c', row->key);
  const auto link = key ? log_format::parse_link(shard, key->offset, row->value) : std::nullopt;
  if (!link) throw JournalDamaged(shard, key ? key->offset : 1, "the hash chain link is corrupt");
  return *link;
}

}  // namespace tally
