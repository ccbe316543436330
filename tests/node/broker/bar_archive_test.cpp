// The size limit of the bar archive, and its recovery.
#include "node/venue/bar_archive.hpp"

#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

constexpr BarArchiveLimits small_archive{500, 3};

Time archive_time(Offset offset) { return Time{static_cast<std::int64_t>(offset) * ns_per_s}; }

// The first two entries have settings, and the others a bar.
void fill_archive(const std::filesystem::path& directory, Offset last) {
  BarArchive writer(directory, {}, small_archive);
  for (Offset offset = 1; offset <= last; ++offset) {
    BarObserved bar;
    bar.product = ProductId("SPY");
    VenueConfigured venue;
    venue.seed = offset;
    const auto entry = std::make_shared<Entry>();
    entry->at = entry->recorded_at = bar.closed_at = archive_time(offset);
    entry->events.push_back({EntityRef{}, 0, offset <= 2 ? Message(venue) : Message(bar)});
    if (entry->recorded_at > writer.recorded_through()) writer.append({entry});
  }
}

}  // namespace

TEST_CASE("A full bar archive drops its oldest bars, and keeps the venue's settings and the offsets") {
  const TemporaryDirectory directory;
  const auto files = [&] { return std::filesystem::directory_iterator(directory.path() / "archive"); };
  fill_archive(directory.path(), 200);
  if (GENERATE(false, true)) {  // a power failure empties the newest segment
    int newest = 0;
    for (const auto& file : files()) newest = std::max(newest, std::stoi(file.path().stem().string()));
    std::filesystem::resize_file(directory.path() / "archive" / (std::to_string(newest) + ".bars"), 0);
  }
  fill_archive(directory.path(), 205);

  std::uintmax_t bytes = 0;
  for (const auto& file : files()) bytes += file.file_size();
  CHECK(bytes < 2 * small_archive.segments * small_archive.segment_bytes);

  BarArchive reader(directory.path(), {});
  std::vector<Entry> entries;
  CHECK(read_tape(reader, 1, [&](const Entry& entry) { entries.push_back(entry); }) == 206);
  REQUIRE(entries.size() > 15);
  CHECK(entries.front().offset == 206 - entries.size());
  CHECK(entries.front().events.size() == 1);
  CHECK(std::get<VenueConfigured>(entries.front().events.at(0).body).seed == 2);
  for (const Entry& entry : entries) CHECK(entry.recorded_at == archive_time(entry.offset));
  CHECK(offset_after(reader, archive_time(195)) == 196);
  CHECK(offset_after(reader, archive_time(5)) <= entries.front().offset);
}
