// Change tracking for the result of a live query. Each inserted, changed or deleted row gets a new version, so that a WebSocket
// client can fetch the changes since the last version that it received.
#include "app/gateway/stream/watched_rows.hpp"

#include <boost/json/serialize.hpp>

namespace tally {

// Replaces the stored rows with `rows`. Returns true if anything changed.
bool WatchedRows::replace_all(const Rows& rows) {
  const std::uint64_t before = version_;
  for (auto& [key, stored] : rows_) stored.seen = false;
  // Lists are sorted newest first. Iterate in reverse, so that clients receive the changes in chronological order.
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    std::string text = boost::json::serialize(row->row);
    const auto [stored, is_new] = rows_.try_emplace(row->key);
    stored->second.seen = true;
    if (!is_new && stored->second.row == text) continue;
    if (!is_new) changes_.erase(stored->second.version);
    if (const auto deletion = deleted_.find(row->key); deletion != deleted_.end()) {
      changes_.erase(deletion->second);
      deleted_by_version_.erase(deletion->second);
      deleted_.erase(deletion);
    }
    stored->second.row = std::move(text);
    stored->second.version = ++version_;
    changes_.emplace(version_, row->key);
  }
  for (auto row = rows_.begin(); row != rows_.end();) {
    if (row->second.seen) {
      ++row;
      continue;
    }
    changes_.erase(row->second.version);
    deleted_[row->first] = ++version_;
    deleted_by_version_.emplace(version_, row->first);
    changes_.emplace(version_, row->first);
    row = rows_.erase(row);
  }
  while (deleted_.size() > deleted_keys_max) {
    const auto oldest = deleted_by_version_.begin();
    pruned_version_ = oldest->first;
    changes_.erase(oldest->first);
    deleted_.erase(oldest->second);
    deleted_by_version_.erase(oldest);
  }
  return version_ != before;
}

std::optional<WatchedRows::Change> WatchedRows::next_change_after(std::uint64_t version) const {
  const auto change = changes_.upper_bound(version);
  if (change == changes_.end()) return std::nullopt;
  const auto row = rows_.find(change->second);
  return Change{change->first, &change->second, row == rows_.end() ? nullptr : &row->second.row};
}

}  // namespace tally
