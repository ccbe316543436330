// The file of cached history rows beside a journal. A reader gets each row once and in order, even if the file is damaged.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <random>

#include "node/storage/cached_rows.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"
#include "tests/support/skip.hpp"
#include "tests/node/starts/counted_reads.hpp"

using namespace tally;
using samples::TemporaryDirectory;
namespace fs = std::filesystem;

namespace {

const Symbol shard("acct-1");

struct Sum {
  std::uint64_t of_offsets = 0;
};
BOOST_DESCRIBE_STRUCT(Sum, (), (of_offsets))

struct SumAt {
  Offset offset = 0;
  std::uint64_t sum = 0;
  bool operator==(const SumAt&) const = default;
};
BOOST_DESCRIBE_STRUCT(SumAt, (), (offset, sum))

// A fold that emits zero to two rows per entry. Each row depends on the sum of all offsets so far.
struct Sums {
  Sum state;

  void know(Sum known) { state = known; }
  Sum known() const { return state; }
  void fold(const Entry& entry, std::vector<SumAt>& rows) {
    state.of_offsets += entry.offset;
    for (Offset i = 0; i < entry.offset % 3; ++i) rows.push_back({entry.offset, state.of_offsets + i});
  }
};

std::vector<SumAt> read_through_cache(const Journal& journal, const fs::path& directory, const std::string& what = "sums/1") {
  std::vector<SumAt> rows;
  Sums fold;
  const Offset last = tell_history<Sum, SumAt>(journal, directory, shard, what, fold, [&](SumAt&& row) { rows.push_back(row); });
  REQUIRE(last == journal.committed(shard));
  REQUIRE(fold.state.of_offsets == last * (last + 1) / 2);  // the caller can continue from this state
  return rows;
}

std::vector<SumAt> expected_rows(const Journal& journal) {
  std::vector<SumAt> rows;
  Sums fold;
  for_each_entry(journal, shard, 1, journal.committed(shard), [&](const Entry& entry) { fold.fold(entry, rows); });
  return rows;
}

fs::path file_in(const fs::path& directory) { return directory / "cache" / "rows" / "sums-acct-1"; }

void write(const fs::path& file, const std::string& bytes) { std::ofstream(file, std::ios::binary) << bytes; }

}  // namespace

TEST_CASE("Rows are delivered once and in order, whatever happens to the cache file") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const TemporaryDirectory directory;
    MemoryJournal journal;
    std::string older;
    for (int round = 0; round < 8; ++round) {
      CAPTURE(round);
      samples::append_up_to(journal, shard, journal.end(shard) + 1 + random() % 4'000);
      REQUIRE(read_through_cache(journal, directory.path()) == expected_rows(journal));
      const fs::path file = file_in(directory.path());
      std::string bytes = fs::exists(file) ? read_file(file) : "";
      if (bytes.empty()) continue;  // too few entries to be cached
      switch (random() % 6) {
        case 0:
          bytes[random() % bytes.size()] ^= 4;
          break;
        case 1:
          bytes.resize(random() % bytes.size());
          break;
        case 2:
          bytes += bytes.substr(0, random() % bytes.size());
          break;
        case 3:
          std::swap(bytes, older);
          break;  // an older version of the file is shorter, but still valid
        default:
          continue;  // leave the file intact
      }
      older = read_file(file);
      write(file, bytes);
    }
  }
}

TEST_CASE("The newest matching rows are correct even if the cache is corrupt") {
  std::mt19937_64 random(1);
  const TemporaryDirectory directory;
  MemoryJournal journal;
  samples::append_up_to(journal, shard, 6'000);
  for (int round = 0; round < 60; ++round) {
    CAPTURE(round);
    samples::append_up_to(journal, shard, journal.end(shard) + random() % 200);
    const NewestRows<SumAt> newest{1 + random() % 800, [](const SumAt& row) { return row.offset % 5 == 0; }};
    std::vector<SumAt> rows, expected = expected_rows(journal);
    Sums fold;
    tell_history<Sum, SumAt>(
        journal, directory.path(), shard, "sums/1", fold, [&](SumAt&& row) { rows.push_back(row); }, newest);
    if (round % 2 == 1) CHECK(rows.size() < expected.size() / 2);  // the cache is intact
    for (std::vector<SumAt>* list : {&rows, &expected}) {
      std::erase_if(*list, std::not_fn(newest.matches));
      REQUIRE(list->size() >= newest.count);
      list->erase(list->begin(), list->end() - static_cast<std::ptrdiff_t>(newest.count));
    }
    REQUIRE(rows == expected);
    if (round % 2 == 0) {
      read_through_cache(journal, directory.path());  // repairs the older chunks too
      continue;
    }
    std::string bytes = read_file(file_in(directory.path()));
    bytes[random() % bytes.size()] ^= 4;
    write(file_in(directory.path()), bytes);
  }
}

TEST_CASE("Entries whose rows are cached are not read again") {
  const TemporaryDirectory directory;
  const auto memory = std::make_shared<MemoryJournal>();
  CountedReads journal(memory);
  samples::append_up_to(journal, shard, 20'000);
  read_through_cache(journal, directory.path());
  REQUIRE(journal.entries() >= 20'000);
  const auto file_bytes = fs::file_size(file_in(directory.path()));
  samples::append_up_to(journal, shard, 22'000);
  journal.entries();
  CHECK(read_through_cache(journal, directory.path()).size() == 22'000);
  CHECK(journal.entries() < 2'010);
  CHECK(fs::file_size(file_in(directory.path())) < file_bytes * 12 / 10);
  read_through_cache(journal, directory.path());
  CHECK(journal.entries() < 10);
}

TEST_CASE("Cached rows of another journal, fold or layout are ignored") {
  const TemporaryDirectory directory;
  MemoryJournal journal, other;
  samples::append_up_to(journal, shard, 5'000);
  samples::append_up_to(other, shard, 5'000, 2);
  read_through_cache(journal, directory.path());
  CountedReads counted(std::shared_ptr<Journal>(std::shared_ptr<void>(), &other));
  read_through_cache(counted, directory.path());
  CHECK(counted.entries() >= 5'000);  // the new rows replace the cached ones
  read_through_cache(counted, directory.path(), "sums/2");
  CHECK(counted.entries() >= 5'000);
  read_through_cache(counted, directory.path(), "sums/2");
  CHECK(counted.entries() < 10);
}

TEST_CASE("Readers get correct rows while a writer extends the cache") {
  const TemporaryDirectory directory;
  MemoryJournal journal;
  samples::append_up_to(journal, shard, 5'000);
  read_through_cache(journal, directory.path());
  const std::string what = "sums/1/" + [] {
    std::string layout;
    kept_fold::add_layout<std::pair<Sum, SumAt>>(layout);
    return layout;
  }();
  CachedRows reader(directory.path(), shard, what), writer(directory.path(), shard, what), late(directory.path(), shard, what);
  const auto end = reader.end(journal);
  REQUIRE(end);
  REQUIRE(writer.end(journal));
  REQUIRE(late.end(journal));
  REQUIRE(writer.begin_append());
  CHECK_FALSE(late.begin_append());
  std::size_t rows = 0;
  const auto count = [&](std::span<const std::byte> piece) { rows += read_state<std::vector<SumAt>>(piece).size(); };
  CHECK(reader.read(count));
  CHECK(rows == expected_rows(journal).size());
  CHECK(read_through_cache(journal, directory.path()) == expected_rows(journal));  // the writer has not finished the file yet
  const std::vector<SumAt> more{{5'001, 1}};
  writer.add(store_state(more));
  writer.finish(journal, *end);
  CHECK_FALSE(late.begin_append());  // the file has grown since `late` opened it
  rows = 0;
  CHECK(late.read(count));
  CHECK(rows == expected_rows(journal).size());
}

TEST_CASE("An unfinished write to the cache is discarded") {
  const TemporaryDirectory directory;
  MemoryJournal journal;
  samples::append_up_to(journal, shard, 5'000);
  {
    CachedRows begun(directory.path(), shard, "sums/1");
    REQUIRE(begun.begin_replace());
    begun.add(store_state(std::vector<SumAt>{{1, 1}}));
  }
  CHECK(fs::is_empty(directory.path() / "cache" / "rows"));
}

TEST_CASE("Cache files that root creates belong to the journal's owner") {
  if (::geteuid() != 0) {
    skip_test("needs root");
    return;
  }
  constexpr uid_t owner = 54'321;
  const TemporaryDirectory directory;
  REQUIRE(::chown(directory.path().c_str(), owner, owner) == 0);
  MemoryJournal journal;
  samples::append_up_to(journal, shard, 5'000);
  read_through_cache(journal, directory.path());
  for (const auto& entry : fs::recursive_directory_iterator(directory.path())) {
    struct stat facts {};
    REQUIRE(::stat(entry.path().c_str(), &facts) == 0);
    CHECK(facts.st_uid == owner);
  }
  CHECK(fs::exists(file_in(directory.path())));
}
