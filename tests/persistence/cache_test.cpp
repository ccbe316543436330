// Corruption of the cache. A read returns either all related rows as they were written, or none.
#include <algorithm>
#include <fstream>

#include "persistence/atomic_file.hpp"
#include "persistence/checked_row.hpp"
#include "persistence/rocksdb_cache.hpp"
#include "persistence/snapshot_rows.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

constexpr int row_count = 300;

std::string key_of(int i) { return "row-" + std::to_string(1'000 + i); }
std::string value_of(int i) { return std::string(200, static_cast<char>('a' + i % 26)) + std::to_string(i); }

void fill(const fs::path& directory) {
  RocksDbCache cache(directory / "cache", directory / "log");
  for (int i = 0; i < row_count; ++i) {
    const CacheRow row{key_of(i), value_of(i)};
    cache.write(std::span(&row, 1), {});
  }
}

// Checks that the cache has either all of its rows or none, and that it still accepts writes.
bool whole_or_empty(const fs::path& directory) {
  RocksDbCache cache(directory / "cache", directory / "log");
  const auto rows = cache.read_prefix("row-");
  if (!rows.empty() && rows.size() != row_count) return false;
  for (std::size_t i = 0; i < rows.size(); ++i)
    if (rows[i].value != value_of(static_cast<int>(i))) return false;
  const CacheRow next{"next", "value"};
  cache.write(std::span(&next, 1), {});
  return cache.read("next") == "value";
}

std::vector<fs::path> tables_of(const fs::path& directory) {
  std::vector<fs::path> tables;
  for (const auto& file : fs::directory_iterator(directory / "cache"))
    if (file.path().extension() == ".sst") tables.push_back(file.path().filename());
  return tables;
}

Symbol shard() { return Symbol("acct-1"); }
Journal::SnapshotRow snapshot(EntityKind kind, std::string_view name, Offset offset) {
  return {EntityRef{kind, Symbol(name)}, offset, 1, offset, Bytes(8, std::byte{1})};
}

}  // namespace

TEST_CASE("After a bit flip in a table file, the cache returns all of its rows or none, and stays usable") {
  const samples::QuietLog quiet;
  const samples::TemporaryDirectory origin, flipped;
  fs::create_directories(origin.path() / "log");
  fill(origin.path());
  CHECK(whole_or_empty(origin.path()));  // reopening moves the WAL into a table file
  const std::vector<fs::path> tables = tables_of(origin.path());
  REQUIRE(!tables.empty());
  for (const fs::path& table : tables) {
    const std::string whole = read_file(origin.path() / "cache" / table);
    const std::size_t stride = std::max<std::size_t>(1, whole.size() / 60);
    for (std::size_t at = stride / 2; at < whole.size(); at += stride) {
      CAPTURE(table, at, whole.size());
      fs::remove_all(flipped.path());
      fs::copy(origin.path(), flipped.path(), fs::copy_options::recursive);
      std::string damaged = whole;
      damaged[at] = static_cast<char>(damaged[at] ^ (1 << at % 8));
      { std::ofstream(flipped.path() / "cache" / table, std::ios::binary) << damaged; }
      REQUIRE(whole_or_empty(flipped.path()));
    }
  }
}

TEST_CASE("A row's checksum covers its key and every bit of its value") {
  const std::string value = checked_value("key", "body");
  CHECK(checked_body("key", value) == "body");
  CHECK_FALSE(checked_body("kez", value));
  CHECK_FALSE(checked_body("key", ""));
  CHECK_FALSE(checked_body("key", "{\"a\": 1}"));
  for (std::size_t bit = 0; bit < 8 * value.size(); ++bit) {
    std::string damaged = value;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << bit % 8));
    CHECK_FALSE(checked_body("key", damaged));
  }
}

TEST_CASE("If the newest snapshot of one entity is damaged, the shard uses no snapshots") {
  const samples::QuietLog quiet;
  MemoryCache cache;
  for (const Offset offset : {3, 6}) {
    const Journal::SnapshotRow rows[] = {snapshot(EntityKind::none, "acct-1", offset),
                                         snapshot(EntityKind::investor, "ada", offset),
                                         snapshot(EntityKind::subscription, "ada-btc", offset)};
    snapshot_rows::put(cache, shard(), rows);
  }
  const std::vector<CacheRow> stored = cache.read_prefix("s");
  REQUIRE(stored.size() == 6);
  CHECK(snapshot_rows::newest_of_each(cache, shard()).size() == 3);
  for (std::size_t i = 0; i < stored.size(); ++i) {
    CacheRow damaged = stored[i];
    damaged.value.back() = static_cast<char>(damaged.value.back() ^ 1);
    cache.write(std::span(&damaged, 1), {});
    const bool newest = i % 2 == 1;  // damage to an older snapshot does not matter
    CHECK(snapshot_rows::newest_of_each(cache, shard()).size() == (newest ? 0 : 3));
    cache.write(std::span(&stored[i], 1), {});
  }
}
