// Entries are compressed as soon as they leave the write buffer.
#include "persistence/rocksdb_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"

using namespace tally;

TEST_CASE("The first table file of a small journal is compressed, and reads back unchanged") {
  const TemporaryDirectory directory;
  const Symbol shard("acct-1");
  constexpr Offset entries = 500;
  constexpr std::size_t events_per_entry = 20;
  {
    RocksDbJournal journal(directory.path() / "journal");
    samples::append_up_to(journal, shard, entries, events_per_entry);
    journal.wait_committed(shard, entries);
  }
  const RocksDbJournal reopened(directory.path() / "journal");  // moves the WAL into a table file
  std::uintmax_t entry_bytes = 0, table_bytes = 0;
  for_each_entry(reopened, shard, 1, entries, [&](const Entry& entry) {
    const Bytes stored = samples::stored(entry);
    REQUIRE(stored == samples::stored(samples::entry_at(shard, entry.offset, events_per_entry)));
    entry_bytes += stored.size();
  });
  for (const auto& file : std::filesystem::directory_iterator(directory.path() / "journal" / "data"))
    if (file.path().extension() == ".sst") table_bytes += file.file_size();
  CHECK(table_bytes > 0);
  CHECK(table_bytes < entry_bytes / 2);
}
