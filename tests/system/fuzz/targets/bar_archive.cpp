// Fuzz target for the bar archive. The first two parts of the input are damage, which is XORed into the index and the bars of the
// newest segment and may extend them. Each further part is a stored entry, and is archived with a valid checksum.
#include "node/venue/bar_archive.hpp"

#include <fstream>

#include "persistence/checked_row.hpp"
#include "persistence/wire.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {
namespace {

constexpr std::size_t archive_damage_parts = 2, archive_segment_entries = 3;

void write_damaged(const std::filesystem::path& file, std::string bytes, std::string_view damage) {
  bytes.resize(std::max(bytes.size(), damage.size()));
  for (std::size_t i = 0; i < damage.size(); ++i) bytes[i] = static_cast<char>(bytes[i] ^ damage[i]);
  std::ofstream(file, std::ios::binary) << bytes;
}

void write_archive(const std::filesystem::path& folder, const std::vector<std::string>& parts) {
  std::filesystem::remove_all(folder);
  std::filesystem::create_directories(folder);
  const auto entries = std::span(parts).subspan(archive_damage_parts);
  for (std::size_t done = 0; done < entries.size();) {
    const std::string name = std::to_string(done + 1);
    std::string index, rows;
    for (const std::string& entry : entries.subspan(done, std::min(archive_segment_entries, entries.size() - done))) {
      const std::uint64_t end = rows.append(checked_value(std::to_string(++done), entry)).size();
      index.append(reinterpret_cast<const char*>(&end), sizeof end);
    }
    write_damaged(folder / (name + ".index"), index, done == entries.size() ? parts[0] : "");
    write_damaged(folder / (name + ".bars"), rows, done == entries.size() ? parts[1] : "");
  }
}

std::vector<Offset> archived_offsets(BarArchive& archive) {
  std::vector<Offset> offsets;
  const Offset end = *archive.end();
  read_tape(archive, 1, [&](const Entry& entry) {
    expect(entry.offset > (offsets.empty() ? 0 : offsets.back()) && entry.offset <= end, "offsets rise up to the archive's end");
    offsets.push_back(entry.offset);
  });
  return offsets;
}

Entry archive_entry(Offset offset, bool with_settings) {
  const Time at{(19'724 + static_cast<std::int64_t>(offset)) * ns_per_day};
  const Price price = Price::whole(470);
  Entry entry{offset, 1, 0, offset, at, at, "feed", {}};
  if (with_settings) entry.events.push_back({{}, 0, VenueConfigured{}});
  entry.events.push_back(
      {{}, 0, BarObserved{ProductId("SPY"), price, price, price, price, Quantity::whole(9), at + -ns_per_day, at}});
  return entry;
}

}  // namespace

bool check_bar_archive(std::string_view input) {
  const std::vector<std::string> parts = input_parts(input);
  if (parts.size() <= archive_damage_parts) return false;
  write_archive(scratch_directory() / "archive", parts);
  BarArchive archive(scratch_directory(), Symbol("venue"), {.segment_bytes = 200, .segments = 1});
  std::vector<Offset> intact;
  // An entry that has a valid checksum but cannot be decoded may come from a newer release, so it is refused and not dropped.
  if (!accepts<StoredError>([&] { intact = archived_offsets(archive); })) return false;
  const Time recorded = archive.recorded_through();
  expect(archived_offsets(archive) == intact, "recovery keeps every intact entry");
  const Offset end = intact.empty() ? 0 : intact.back();
  expect(archive.end() == end, "recovery drops a damaged end");
  expect(offset_after(archive, recorded) <= end + 1, "a search stays within the archive");
  archive.append({std::make_shared<const Entry>(archive_entry(100, true))});
  const BarTape::Piece added = archive.read(end + 1);
  expect(added.entries.size() == 1 && added.entries[0]->recorded_at > recorded, "a new entry follows the intact ones");
  return intact.size() == parts.size() - archive_damage_parts;
}

std::vector<std::string> bar_archive_samples() {
  std::vector<std::string> samples;
  for (const Offset count : {1, 3, 6}) {
    std::string& sample = samples.emplace_back(archive_segment_entries * sizeof(std::uint64_t), '\0');
    sample.append(part_separator).append(40 * count, '\0');
    for (Offset offset = 1; offset <= count; ++offset)
      sample.append(part_separator).append(wire::text_of(stored(archive_entry(offset, offset == 2))));
  }
  return samples;
}

}  // namespace tally::fuzz
