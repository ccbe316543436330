// The net effect of one batch on a shard's stored entries. An entry that is both added and dropped is never written, and a
// partly dropped row keeps its other entries.
#pragma once

#include "persistence/entry_row.hpp"
#include "persistence/group_write.hpp"

namespace tally {

class EntryChanges {
 public:
  EntryChanges(const LogRows& log, log_format::ShardNumber shard) : log_(log), shard_(shard) {}
  EntryChanges(const EntryChanges&) = delete;
  EntryChanges& operator=(const EntryChanges&) = delete;

  log_format::ShardNumber shard() const { return shard_; }

  // Drops the entries in [from, to] that exist. Throws RowsUnreadable.
  void drop(Offset from, Offset to, RowBatch& batch);
  // Appends entries. Their bytes must stay valid until put().
  void add(const ValueBlock& block);
  // Writes the added entries, several to a row. Returns whether any row has several.
  bool put(RowBatch& batch) const;

 private:
  void retain_entries_before(Offset offset);

  const LogRows& log_;
  const log_format::ShardNumber shard_;
  Offset first_offset_ = 0;  // offset of values_.front()
  std::vector<std::string_view> values_;
  std::string retained_bytes_;  // the remaining entries of a partly dropped row
};

}  // namespace tally
