// A flipped bit in the type of a record of RocksDB's MANIFEST or WAL. Some versions of RocksDB loop forever on it.
#include <fstream>

#include "persistence/atomic_file.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/verify.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

// Turns the file's second record from a whole record (1) into a whole record of a recycled log (5).
void damage_second_record(const fs::path& directory, const std::string& name_part) {
  fs::path newest;
  for (const auto& file : fs::directory_iterator(directory))
    if (file.path().filename().string().find(name_part) != std::string::npos) newest = std::max(newest, file.path());
  std::string bytes = read_file(newest);
  // A record's header has 7 bytes: a checksum (4), the payload's length (2) and the type (1).
  const std::size_t second = 7U + static_cast<std::uint8_t>(bytes.at(4)) + 256U * static_cast<std::uint8_t>(bytes.at(5));
  REQUIRE(bytes.at(second + 6) == 1);
  bytes[second + 6] = 5;
  std::ofstream(newest, std::ios::binary) << bytes;
}

}  // namespace

TEST_CASE("A record that claims to belong to a recycled log is treated as damage") {
  const samples::QuietLog quiet;
  const samples::TemporaryDirectory directory;
  const Symbol shard("acct-1");
  RocksDbOptions options;
  options.disk_reserve_bytes = 0;
  {
    RocksDbJournal journal(directory.path(), options);
    samples::append_up_to(journal, shard, 5);
    journal.wait_committed(shard, 5);
  }
  SECTION("the cache is rebuilt") {
    damage_second_record(directory.path() / "cache", "MANIFEST-");
    CHECK(RocksDbJournal(directory.path(), options).end(shard) == 5);
  }
  SECTION("the log is refused") {
    damage_second_record(directory.path() / "data", GENERATE(as<std::string>{}, "MANIFEST-", ".log"));
    CHECK_FALSE(verify(directory.path()).sound());
    CHECK_THROWS_AS(RocksDbJournal(directory.path(), options), JournalError);
  }
}
