// Snapshots as cache rows. A row that fails its checksum, or is filed under another entity's key, reads as absent with a log
// line. Format: docs/internals/formats/journal.md.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "persistence/journal.hpp"

namespace tally::snapshot_rows {

using Row = Journal::SnapshotRow;

// Keeps the newest two of each entity.
void put(Cache& cache, Symbol shard, std::span<const Row> rows);
// The older of the two where the newest is damaged: whoever goes on from it reads the entries since.
std::optional<Row> newest(const Cache& cache, Symbol shard, const EntityRef& entity);
// Ascending by entity. They serve together: where one of them is damaged there are none, since an entity that is left out, or is
// older than the others believe, would be in a wrong state without a word.
std::vector<Row> newest_of_each(const Cache& cache, Symbol shard);

// Which log the rows are of: one of its entries, at or behind the newest of them. To be said before they are put.
void put_witness(Cache& cache, Symbol shard, const Entry& entry);

// Removes all rows of the shard where one is beyond `end`, or their witness is not what `read` finds at its place: the log that they
// were taken from was cut back, or is another one.
using ReadEntry = std::function<EntryPtr(Offset)>;
void remove_foreign(Cache& cache, Symbol shard, Offset end, const ReadEntry& read);

}  // namespace tally::snapshot_rows
