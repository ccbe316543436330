#include "node/venue/bar_archive.hpp"

#include <fcntl.h>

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

}  // namespace

std::optional<Offset> BarArchive::end() {
  std::error_code missing;
  const std::uintmax_t size = std::filesystem::file_size(index_, missing);
  return missing ? 0 : size / sizeof(ArchivePosition);
}

BarTape::Piece BarArchive::read(Offset from) {
  constexpr std::size_t piece_entries = 256, piece_bytes = 256 << 10, entry_bytes_max = 4 << 20;
  const Offset last = std::min(*end(), from - 1 + piece_entries);
  std::ifstream index(index_, std::ios::binary), bars(bars_, std::ios::binary);
  Piece piece{{}, from - 1};
  ArchivePosition row_end = end_of_archived(index, piece.through);
  for (std::size_t bytes = 0; piece.through < last && bytes < piece_bytes;) {
    const ArchivePosition begin = std::exchange(row_end, end_of_archived(index, ++piece.through));
    if (row_end - begin > entry_bytes_max) continue;
    std::string row(row_end - begin, '\0');
    bytes += row.size();
    bars.clear();
    bars.seekg(static_cast<std::streamoff>(begin)).read(row.data(), std::ssize(row));
    if (const auto body = checked_body(std::to_string(piece.through), row))
      piece.entries.push_back(std::make_shared<const Entry>(read_entry(wire::bytes_of(*body))));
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
        if (const auto* bar = std::get_if<BarObserved>(&event.body)) closes_[bar->product] = bar->closed_at;
    });
  }
  std::ifstream index(index_, std::ios::binary);
  if (std::filesystem::exists(bars_)) std::filesystem::resize_file(bars_, end_of_archived(index, intact));
  if (index.is_open()) std::filesystem::resize_file(index_, intact * sizeof(ArchivePosition));
  is_recovered_ = true;
}

Time BarArchive::recorded_through() {
  recover();
  return recorded_through_;
}

void BarArchive::append(const std::vector<EntryPtr>& entries) {
  if (entries.empty()) return;
  recover();
  is_recovered_ = false;  // if a write fails
  const OpenFile bars(bars_, O_WRONLY | O_CREAT | O_APPEND), index(index_, O_WRONLY | O_CREAT | O_APPEND);
  ArchivePosition position = std::filesystem::file_size(bars_);
  Offset offset = *end();
  for (const EntryPtr& given : entries) {
    Entry entry = *given;
    std::erase_if(entry.events, [this](const Event& event) {
      const auto* bar = std::get_if<BarObserved>(&event.body);
      if (!bar) return false;
      Time& newest = closes_[bar->product];
      return std::exchange(newest, std::max(newest, bar->closed_at)) >= bar->closed_at;
    });
    if (entry.events.empty()) continue;
    entry.offset = entry.correlation = ++offset;
    entry.recorded_at = recorded_through_ = std::max(entry.recorded_at, recorded_through_ + 1);
    std::vector<std::byte> stored;
    store_entry(entry, stored);
    const std::string row = checked_value(std::to_string(offset), wire::text_of(stored));
    bars.write(row);
    position += row.size();
    index.write({reinterpret_cast<const char*>(&position), sizeof position});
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
