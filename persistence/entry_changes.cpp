// Collects the journal entries that one database write batch appends to or truncates from a shard's log, and writes the net
// result. A database row may pack several consecutive entries, so a truncation may have to rewrite part of a row.
#include "persistence/entry_changes.hpp"

namespace tally {

void EntryChanges::drop(Offset from, Offset to, RowBatch& batch) {
  if (!values_.empty() && from > first_offset_) return values_.resize(std::min(values_.size(), from - first_offset_));
  values_.clear();
  // Erase before any put, because a row added later in this batch may reuse one of these keys.
  for (Offset offset = from; offset <= to; ++offset)
    batch.erase(Family::entries, log_format::view(log_format::entry_key(shard_, offset)));
  retain_entries_before(from);
}

// The row that contains `offset` is being erased. Saves its entries before `offset`, so that put() writes them again.
void EntryChanges::retain_entries_before(Offset offset) {
  const log_format::Key begin = log_format::entry_key(shard_, offset);
  const log_format::Key end_key = log_format::entry_key(shard_ + 1, 0);
  log_.scan(Family::entries, log_format::view(begin), log_format::view(end_key), 0,
            [&](std::string_view key, std::string_view row) {
              const auto parsed = log_format::parse_key('e', key);
              RowValues stored(parsed ? parsed->offset : 0, row);
              if (!stored.fits()) throw RowsUnreadable("cannot truncate the log: a row is corrupt. Restore a backup");
              if (stored.next() >= offset) return false;
              first_offset_ = stored.next();
              std::vector<std::size_t> sizes;
              retained_bytes_.clear();
              while (stored.next() < offset) {
                const std::string_view value = stored.take();
                retained_bytes_ += value;
                sizes.push_back(value.size());
              }
              const char* at = retained_bytes_.data();
              for (const std::size_t size : sizes) at += values_.emplace_back(at, size).size();
              return false;
            });
}

void EntryChanges::add(const ValueBlock& block) {
  if (block.empty()) return;
  if (values_.empty() || block.first < first_offset_) first_offset_ = block.first;
  values_.resize(block.first - first_offset_);
  const char* at = reinterpret_cast<const char*>(block.bytes.data());
  for (const std::uint32_t size : block.sizes) at += values_.emplace_back(at, size).size();
}

// Writes the collected entries. Returns whether any row holds several.
bool EntryChanges::put(RowBatch& batch) const {
  bool packed = false;
  for (std::size_t at = 0, count = 0; at < values_.size(); at += count) {
    std::size_t bytes = values_[at].size();
    for (count = 1; at + count < values_.size(); ++count) {
      bytes += values_[at + count].size();
      if (bytes > packed_row_bytes_max) break;
    }
    put_row(batch, shard_, first_offset_ + at, std::span(values_).subspan(at, count));
    packed |= count > 1;
  }
  return packed;
}

}  // namespace tally
