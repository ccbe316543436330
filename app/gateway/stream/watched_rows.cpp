#include "app/gateway/stream/watched_rows.hpp"

#include <boost/json/serialize.hpp>

namespace tally {

bool WatchedRows::take(const Rows& rows) {
  const std::uint64_t before = version_;
  for (auto& [key, known] : rows_) known.seen = false;
  // Lists are sorted newest first. Iterate in reverse, so that clients receive the changes in chronological order.
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    std::string text = boost::json::serialize(row->row);
    const auto [known, is_new] = rows_.try_emplace(row->key);
    known->second.seen = true;
    if (!is_new && known->second.row == text) continue;
    if (!is_new) changes_.erase(known->second.version);
    if (const auto was = gone_.find(row->key); was != gone_.end()) {
      changes_.erase(was->second);
      gone_by_version_.erase(was->second);
      gone_.erase(was);
    }
    known->second.row = std::move(text);
    known->second.version = ++version_;
    changes_.emplace(version_, row->key);
  }
  for (auto row = rows_.begin(); row != rows_.end();) {
    if (row->second.seen) {
      ++row;
      continue;
    }
    changes_.erase(row->second.version);
    gone_[row->first] = ++version_;
    gone_by_version_.emplace(version_, row->first);
    changes_.emplace(version_, row->first);
    row = rows_.erase(row);
  }
  while (gone_.size() > gone_max) {
    const auto oldest = gone_by_version_.begin();
    forgotten_ = oldest->first;
    changes_.erase(oldest->first);
    gone_.erase(oldest->second);
    gone_by_version_.erase(oldest);
  }
  return version_ != before;
}

std::optional<WatchedRows::Change> WatchedRows::after(std::uint64_t version) const {
  const auto change = changes_.upper_bound(version);
  if (change == changes_.end()) return std::nullopt;
  const auto row = rows_.find(change->second);
  return Change{change->first, &change->second, row == rows_.end() ? nullptr : &row->second.row};
}

}  // namespace tally
