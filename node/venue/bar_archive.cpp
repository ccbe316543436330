// A node's on-disk archive of bars, for charts and reports. Each segment is two files named after its first offset. N.bars holds
// checksummed entries, and N.index holds the end position of each. Pruning replaces the oldest segments with a summary entry.
#include "node/venue/bar_archive.hpp"

#include <fcntl.h>

#include <algorithm>
#include <charconv>
#include <fstream>

#include "messages/stored.hpp"
#include "persistence/checked_row.hpp"
#include "persistence/open_file.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

using ArchivePosition = std::uint64_t;

ArchivePosition end_of_archived(std::ifstream& index, Offset entry) {
  ArchivePosition end = 0;
  if (entry > 0)
    index.seekg(static_cast<std::streamoff>((entry - 1) * sizeof end)).read(reinterpret_cast<char*>(&end), sizeof end);
  return end;
}

std::uintmax_t size_or_zero(const std::filesystem::path& file) {
  std::error_code missing;
  const std::uintmax_t size = std::filesystem::file_size(file, missing);
  return missing ? 0 : size;
}

struct ArchiveSegment {
  std::filesystem::path directory{};
  Offset first = 1;

  std::filesystem::path bars() const { return directory / (std::to_string(first) + ".bars"); }
  std::filesystem::path index() const { return directory / (std::to_string(first) + ".index"); }
  Offset last() const { return first - 1 + size_or_zero(index()) / sizeof(ArchivePosition); }

  // Stops when the segment has `bytes_max`. Returns the remaining entries.
  std::span<const Entry> append(std::span<const Entry> entries, std::uint64_t bytes_max) const {
    const OpenFile positions(index(), O_WRONLY | O_CREAT | O_APPEND), rows(bars(), O_WRONLY | O_CREAT | O_APPEND);
    const ArchivePosition begin = std::filesystem::file_size(bars());
    std::string new_rows, new_positions;
    for (; !entries.empty() && (new_rows.empty() || begin + new_rows.size() < bytes_max); entries = entries.subspan(1)) {
      std::vector<std::byte> stored;
      store_entry(entries.front(), stored);
      new_rows += checked_value(std::to_string(entries.front().offset), wire::text_of(stored));
      const ArchivePosition end = begin + new_rows.size();
      new_positions.append(reinterpret_cast<const char*>(&end), sizeof end);
    }
    rows.write(new_rows);
    positions.write(new_positions);
    return entries;
  }

  void remove() const {
    std::filesystem::remove(bars());
    std::filesystem::remove(index());
  }

  void truncate_after(Offset offset) const {
    std::ifstream positions(index(), std::ios::binary);
    std::filesystem::resize_file(bars(), end_of_archived(positions, offset - first + 1));
    std::filesystem::resize_file(index(), (offset - first + 1) * sizeof(ArchivePosition));
  }
};

// Oldest first. An empty archive has one segment, without files.
std::vector<ArchiveSegment> archive_segments(const std::filesystem::path& directory) {
  std::vector<ArchiveSegment> segments;
  std::error_code missing;
  for (const auto& file : std::filesystem::directory_iterator(directory, missing)) {
    const std::string name = file.path().filename().string();
    Offset first = 0;
    std::from_chars(name.data(), name.data() + name.size(), first);
    if (first > 0 && name == std::to_string(first) + ".index") segments.push_back({directory, first});
  }
  if (segments.empty()) segments.push_back({directory});
  std::ranges::sort(segments, {}, &ArchiveSegment::first);
  return segments;
}

// The summary that replaces pruned entries: the newest venue settings, and each product's last price before each capital flow
// (deposit or withdrawal) and at the end.
class RemovedBars {
 public:
  explicit RemovedBars(std::set<Time> flows) : flows_(std::move(flows)) {}

  void add(const Event& event) {
    if (const auto* bar = get_if<BarObserved>(&event.body)) return add({bar->product, bar->close, "", bar->closed_at, {}});
    if (const auto* mark = get_if<MarkCaptured>(&event.body)) return add(*mark);
    std::erase_if(settings_, [&](const Event& earlier) { return earlier.body.index() == event.body.index(); });
    settings_.push_back(event);
  }

  std::vector<Event> events() && {
    constexpr std::size_t marks_max = 30'000;  // they must fit in one entry. Older flows fall back on the journal's marks
    for (const auto& [product, mark] : newest_) kept_.push_back(mark);
    std::ranges::stable_sort(kept_, {}, &MarkCaptured::at);
    for (const MarkCaptured& mark : std::span(kept_).last(std::min(kept_.size(), marks_max)))
      settings_.push_back({EntityRef{}, 0, mark});
    return std::move(settings_);
  }

 private:
  void add(const MarkCaptured& mark) {
    if (flows_.empty()) return;
    MarkCaptured& last = newest_.try_emplace(mark.product, mark).first->second;
    if (const auto flow = flows_.lower_bound(last.at); flow != flows_.end() && *flow < mark.at) kept_.push_back(last);
    if (last.at < mark.at) last = mark;
  }

  std::set<Time> flows_;
  std::vector<Event> settings_;
  std::map<ProductId, MarkCaptured> newest_;
  std::vector<MarkCaptured> kept_;
};

}  // namespace

std::optional<Offset> BarArchive::end() { return archive_segments(directory_).back().last(); }

BarTape::Piece BarArchive::read(Offset from) {
  constexpr std::size_t piece_entries = 256, piece_bytes = 256 << 10, entry_bytes_max = 4 << 20;
  const std::vector<ArchiveSegment> segments = archive_segments(directory_);
  from = std::max(from, segments.front().first);
  const auto next = std::ranges::upper_bound(segments, from, {}, &ArchiveSegment::first);
  const ArchiveSegment& segment = *std::prev(next);
  const Offset last = std::min(next == segments.end() ? segment.last() : next->first - 1, from - 1 + piece_entries);
  std::ifstream index(segment.index(), std::ios::binary), bars(segment.bars(), std::ios::binary);
  Piece piece{{}, from - 1};
  ArchivePosition row_end = end_of_archived(index, from - segment.first);
  ArchivePosition position = 0;  // in `bars`. A seek discards the stream's buffer
  for (std::size_t bytes = 0; piece.through < last && bytes < piece_bytes;) {
    ++piece.through;
    const ArchivePosition begin = std::exchange(row_end, 0);
    index.read(reinterpret_cast<char*>(&row_end), sizeof row_end);
    if (row_end - begin > entry_bytes_max) continue;
    std::string row(row_end - begin, '\0');
    bytes += row.size();
    if (std::exchange(position, row_end) != begin || !bars) {
      bars.clear();
      bars.seekg(static_cast<std::streamoff>(begin));
    }
    bars.read(row.data(), std::ssize(row));
    const auto body = checked_body(std::to_string(piece.through), row);
    if (!body) continue;
    auto entry = std::make_shared<const Entry>(read_entry(wire::bytes_of(*body)));
    // Skip implausible values, because recovery truncates the files by this offset and the next entry needs a later time.
    if (entry->offset == piece.through && entry->recorded_at < Time{INT64_MAX}) piece.entries.push_back(std::move(entry));
  }
  return piece;
}

void BarArchive::recover() {
  constexpr Offset window = 1'024;
  if (is_recovered_) return;
  recorded_through_ = {};
  closes_.clear();
  Offset intact = 0;
  for (Offset from = *end() + 1; intact == 0 && from > 1;) {
    from -= std::min(window, from - 1);
    read_tape(*this, from, [&](const Entry& entry) {
      intact = entry.offset;
      recorded_through_ = entry.recorded_at;
      for (const Event& event : entry.events)
        if (const auto* bar = get_if<BarObserved>(&event.body)) closes_[bar->product] = bar->closed_at;
    });
  }
  std::vector<ArchiveSegment> segments = archive_segments(directory_);
  for (; !segments.empty() && segments.back().first > intact; segments.pop_back()) segments.back().remove();
  if (!segments.empty()) segments.back().truncate_after(intact);
  is_recovered_ = true;
}

void BarArchive::prune(const FlowTimes& flow_times) {
  const std::vector<ArchiveSegment> segments = archive_segments(directory_);
  if (segments.size() <= limits_.segments) return;
  const ArchiveSegment head{directory_, segments[segments.size() - limits_.segments].first - 1};
  Entry summary;
  RemovedBars removed(flow_times ? flow_times() : std::set<Time>());
  for (Offset next = 1; next <= head.first;) {
    const Piece piece = read(next);
    next = std::max(next, piece.through) + 1;
    if (!piece.entries.empty()) summary = *piece.entries.back();
    for (const EntryPtr& entry : piece.entries)
      for (const Event& event : entry->events) removed.add(event);
  }
  const std::vector<Event> events = std::move(removed).events();
  summary.offset = summary.correlation = head.first;
  summary.events.assign(events.begin(), events.end());
  head.remove();
  if (!events.empty()) head.append({&summary, 1}, 0);
  for (const ArchiveSegment& segment : segments)
    if (segment.first < head.first) segment.remove();
}

Time BarArchive::recorded_through() {
  recover();
  return recorded_through_;
}

void BarArchive::append(const std::vector<EntryPtr>& entries, const FlowTimes& flow_times) {
  if (entries.empty()) return;
  recover();
  is_recovered_ = false;  // stays false if a write throws
  std::filesystem::create_directories(directory_);
  ArchiveSegment segment = archive_segments(directory_).back();
  Offset offset = segment.last();
  std::vector<Entry> added;
  for (const EntryPtr& given : entries) {
    Entry entry = *given;
    std::erase_if(entry.events, [this](const Event& event) {
      const auto* bar = get_if<BarObserved>(&event.body);
      if (!bar) return false;
      Time& newest = closes_[bar->product];
      return std::exchange(newest, std::max(newest, bar->closed_at)) >= bar->closed_at;
    });
    if (entry.events.empty()) continue;
    entry.offset = entry.correlation = ++offset;
    entry.recorded_at = recorded_through_ = std::max(entry.recorded_at, recorded_through_ + 1);
    added.push_back(std::move(entry));
  }
  for (std::span<const Entry> rest = added; !rest.empty();) {
    if (size_or_zero(segment.bars()) >= limits_.segment_bytes) {
      prune(flow_times);
      segment.first = rest.front().offset;
    }
    rest = segment.append(rest, limits_.segment_bytes);
  }
  is_recovered_ = true;
}

// The search begins at the end, where the result usually is.
Offset offset_after(BarTape& tape, Time time) {
  Offset low = 1, high = tape.end().value_or(0) + 1;
  for (Offset step = 1; low < high; step = std::min(2 * step, high)) {
    const Offset probe = high - std::min(step, (high - low + 1) / 2);
    const BarTape::Piece piece = tape.read(probe);
    if (!piece.entries.empty() && piece.entries.front()->recorded_at <= time)
      low = probe + 1;
    else
      high = probe;
  }
  return low;
}

}  // namespace tally
