#include "node/views/topics/cursor_table.hpp"

#include <algorithm>
#include <tuple>

namespace tally {
namespace {

// What of two rows of one place counts is the larger of these: a total order, so that merging has no order.
auto rank(const TopicCursor& row) { return std::tie(row.epoch, row.gone, row.offset, row.mark, row.topics, row.at.ns); }

}  // namespace

bool is_cursor_name(std::string_view name) {
  return !name.empty() && name.size() <= 64 && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
  });
}

TopicCursor* CursorTable::row_at(std::string_view name, std::string_view shard) {
  const auto found = rows_.find({std::string(name), std::string(shard)});
  return found == rows_.end() ? nullptr : &found->second;
}

const TopicCursor* CursorTable::find(std::string_view name, std::string_view shard) const {
  const TopicCursor* row = const_cast<CursorTable*>(this)->row_at(name, shard);
  return row && !row->gone ? row : nullptr;
}

std::optional<TopicCursor> CursorTable::make(TopicCursor wanted) {
  if (cursors().size() >= cursors_max) return std::nullopt;
  const TopicCursor* before = row_at(wanted.name, wanted.shard);
  wanted.epoch = before ? before->epoch + 1 : 1;
  wanted.gone = false;
  merge(wanted);
  return wanted;
}

bool CursorTable::move(std::string_view name, std::string_view shard, Offset offset, std::uint64_t mark, Time at) {
  if (!find(name, shard)) return false;
  TopicCursor& row = *row_at(name, shard);
  ++row.epoch;
  row.offset = offset;
  row.mark = mark;
  row.at = at;
  return true;
}

bool CursorTable::drop(std::string_view name, std::string_view shard, Time at) {
  if (!find(name, shard)) return false;
  TopicCursor& row = *row_at(name, shard);
  ++row.epoch;
  row.gone = true;
  row.at = at;
  return true;
}

bool CursorTable::acknowledge(std::string_view name, std::string_view shard, std::uint64_t epoch, Offset offset,
                              std::uint64_t mark, Time at) {
  if (!find(name, shard)) return false;
  TopicCursor& row = *row_at(name, shard);
  if (row.epoch != epoch || row.offset >= offset) return false;
  row.offset = offset;
  row.mark = mark;
  row.at = at;
  return true;
}

bool CursorTable::merge(const TopicCursor& row) {
  const auto [known, first] = rows_.try_emplace({row.name, row.shard}, row);
  if (!first) {
    if (rank(row) <= rank(known->second)) return false;
    known->second = row;
  }
  forget_the_oldest();
  return true;
}

// Only rows that are gone; without one the table stands, as long as other nodes keep to their bounds.
void CursorTable::forget_the_oldest() {
  if (rows_.size() <= rows_max) return;
  auto oldest = rows_.end();
  for (auto row = rows_.begin(); row != rows_.end(); ++row)
    if (row->second.gone && (oldest == rows_.end() || row->second.at < oldest->second.at)) oldest = row;
  if (oldest != rows_.end()) rows_.erase(oldest);
}

std::vector<TopicCursor> CursorTable::rows() const {
  std::vector<TopicCursor> all;
  for (const auto& [place, row] : rows_) all.push_back(row);
  return all;
}

std::vector<TopicCursor> CursorTable::cursors() const {
  std::vector<TopicCursor> all = rows();
  std::erase_if(all, [](const TopicCursor& row) { return row.gone; });
  return all;
}

}  // namespace tally
