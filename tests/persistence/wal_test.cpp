// Recovery of the write-ahead log after a kill, or after a power failure during a write.
#include <fstream>
#include <iostream>
#include <random>

#include "persistence/atomic_file.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/verify.hpp"
#include "persistence/wal_end.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"

using namespace tally;
using samples::entry_at;
using samples::stored;
using samples::TemporaryDirectory;
namespace fs = std::filesystem;

namespace {

constexpr std::size_t disk_sector = 512;
const Symbol account("acct-1");

RocksDbOptions without_reserve() {
  RocksDbOptions options;
  options.disk_reserve_bytes = 0;
  return options;
}

// Copies the files of a journal that is still open.
void copy_files(const fs::path& from, const fs::path& to) {
  fs::remove_all(to);
  fs::copy(from, to, fs::copy_options::recursive);
}

fs::path wal_in(const fs::path& directory) {
  for (const auto& file : fs::directory_iterator(directory / "data"))
    if (file.path().extension() == ".log" && file.file_size() > 0) return file.path();
  FAIL("no log in " << directory);
  return {};
}

std::size_t payload_at(Offset offset) { return offset % 7 == 0 ? 300 : offset % 3 + 1; }

void commit_up_to(RocksDbJournal& journal, Offset last) {
  while (journal.end(account) < last) {
    const Offset next = journal.end(account) + 1;
    samples::append_up_to(journal, account, next, payload_at(next));
    journal.wait_committed(account, next);
  }
}

// Returns the journal's last offset, and checks that its entries are the ones that were written.
Offset end_of(const fs::path& directory) {
  const RocksDbJournal journal(directory, without_reserve());
  Offset next = 1;
  for_each_entry(journal, account, 1, journal.end(account), [&](const Entry& entry) {
    REQUIRE(stored(entry) == stored(entry_at(account, next, payload_at(next))));
    ++next;
  });
  REQUIRE(next == journal.end(account) + 1);
  return journal.end(account);
}

// Simulates a torn write: each sector comes at random from `before` or from `after`.
std::string half_written(const std::string& before, const std::string& after, std::mt19937& random) {
  std::string bytes = before;
  bytes.resize(std::max(before.size(), after.size()));
  const unsigned written_of_eight = random() % 9;
  for (std::size_t at = 0; at < after.size(); at += disk_sector)
    if (random() % 8 < written_of_eight)
      std::copy_n(after.data() + at, std::min(disk_sector, after.size() - at), bytes.data() + at);
  return bytes;
}

void write_over(const fs::path& file, const std::string& bytes) { std::ofstream(file, std::ios::binary) << bytes; }

}  // namespace

TEST_CASE("An unclosed log ends at its last record, even if zeros follow") {
  const TemporaryDirectory live, copy;
  RocksDbJournal journal(live.path(), without_reserve());
  for (Offset last = 1; last <= 30; ++last) {
    commit_up_to(journal, last);
    copy_files(live.path(), copy.path());
    const fs::path wal = wal_in(copy.path());
    const std::uint64_t end = end_of_wal(wal);
    REQUIRE(end < fs::file_size(wal));
    CHECK(read_file(wal).find_first_not_of('\0', end) == std::string::npos);
    if (last % 10 != 0) continue;
    CHECK(verify(copy.path()).sound());
    CHECK(end_of(copy.path()) == last);
  }
}

TEST_CASE("A torn write loses no earlier entry, whichever of its sectors reached the disk") {
  const std::uint32_t seed = std::getenv("TALLY_SEED") ? std::stoul(std::getenv("TALLY_SEED")) : 20261224;
  std::mt19937 random(seed);
  const TemporaryDirectory live, earlier, cut;
  std::size_t whole = 0, torn = 0;
  RocksDbJournal journal(live.path(), without_reserve());
  for (Offset last = 5; last <= 22; ++last) {
    commit_up_to(journal, last);
    copy_files(live.path(), earlier.path());
    const std::string before = read_file(wal_in(earlier.path()));
    commit_up_to(journal, last + 1);
    const std::string after = read_file(wal_in(live.path()));
    for (int round = 0; round < 8; ++round) {
      CAPTURE(seed, last, round);
      copy_files(earlier.path(), cut.path());
      write_over(wal_in(cut.path()), half_written(before, after, random));
      REQUIRE(verify(cut.path()).sound());
      const Offset end = end_of(cut.path());
      REQUIRE((end == last || end == last + 1));
      ++(end == last ? torn : whole);
    }
  }
  CHECK(torn > 20);
  CHECK(whole > 5);
}

TEST_CASE("A flipped bit in an unclosed log is refused, and not mistaken for a torn write") {
  const samples::QuietLog quiet;
  const TemporaryDirectory live, flipped;
  RocksDbJournal journal(live.path(), without_reserve());
  commit_up_to(journal, 25);
  const fs::path wal = wal_in(live.path());
  const std::string bytes = read_file(wal);
  const std::uint64_t end = end_of_wal(wal);
  for (std::uint64_t at = 0; at < end; at += end / 150 + 1) {
    CAPTURE(at, end);
    copy_files(live.path(), flipped.path());
    std::string damaged = bytes;
    damaged[at] = static_cast<char>(damaged[at] ^ (1 << at % 8));
    write_over(wal_in(flipped.path()), damaged);
    CHECK_THROWS_AS(RocksDbJournal(flipped.path(), without_reserve()), JournalError);
    CHECK_FALSE(verify(flipped.path()).sound());
  }
}
