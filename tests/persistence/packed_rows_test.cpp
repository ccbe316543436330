// Packing of several journal entries into one database row. After any packing, truncation or corruption, each entry is either
// read as it was written or reported as damaged.
#include <rapidcheck.h>
#include <rocksdb/db.h>

#include <map>

#include "persistence/atomic_file.hpp"
#include "persistence/hash_chain.hpp"
#include "persistence/log_walk.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/verify.hpp"
#include "persistence/wire.hpp"
#include "persistence/write_round.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"

using namespace tally;
using samples::entry_at;
using samples::stored;

namespace {

const Symbol shard("acct-1");

// Rows in memory, written as one batch at a time.
class Rows final : public LogRows, public RowBatch {
 public:
  void put(Family family, std::string_view key, std::string_view value) override {
    if (family == Family::entries) batch_.emplace_back(key, value);
  }
  void erase(Family, std::string_view key) override { batch_.emplace_back(key, std::nullopt); }
  void commit_batch() {
    for (auto& [key, value] : batch_) {
      if (value)
        rows[key] = *value;
      else
        rows.erase(key);
    }
    batch_.clear();
  }

  std::optional<std::string> get(Family, std::string_view) const override { return std::nullopt; }
  void scan(Family, std::string_view begin, std::string_view end, std::size_t, const Visit& visit) const override {
    for (auto row = rows.lower_bound(std::string(begin)); row != rows.end() && row->first < end; ++row)
      if (!visit(row->first, row->second)) return;
  }
  std::optional<Row> last(Family, std::string_view, std::string_view) const override { return std::nullopt; }

  std::map<std::string, std::string> rows;

 private:
  std::vector<std::pair<std::string, std::optional<std::string>>> batch_;
};

// Entries of varying size. Some exceed the size limit of a packed row.
std::string value_of(std::uint64_t term, Offset offset) {
  const std::size_t size = offset % 31 == 0 ? 70'000 : offset * term % 97;
  Bytes value;
  log_format::append_entry_value(shard, term, offset, Bytes(size, static_cast<std::byte>(term)), value);
  return std::string(wire::text_of(value));
}

// A log together with a model of its expected contents. Each write updates both.
struct Log {
  Rows disk;
  std::vector<std::string> model;
  ShardLog memory{shard, 0, 0, 0, 1'000};
  std::vector<RoundPart> round;

  Offset end() const { return model.size(); }

  // Drops the last `drop` entries, then appends `count` of `term`.
  void push(std::size_t drop, std::size_t count, std::uint64_t term) {
    drop = std::min(drop, model.size());
    GroupWrite write;
    if (drop > 0) {
      write.truncate_from = end() - drop + 1;
      write.truncate_to = end();
      model.resize(model.size() - drop);
    }
    const auto block = std::make_shared<ValueBlock>();
    block->first = end() + 1;
    for (std::size_t i = 0; i < count; ++i) {
      const std::string value = value_of(term, end() + 1);
      const auto bytes = wire::bytes_of(value);
      block->bytes.insert(block->bytes.end(), bytes.begin(), bytes.end());
      block->sizes.push_back(static_cast<std::uint32_t>(value.size()));
      model.push_back(value);
    }
    write.block = block;
    round.push_back({&memory, std::move(write)});
  }
  bool write() {
    const bool packed = add_rows(round, disk, disk);
    disk.commit_batch();
    round.clear();
    return packed;
  }
  std::vector<std::string> read(Offset from, Offset beyond) const {
    std::vector<std::string> values;
    const Offset next = walk_values(disk, 0, shard, from, beyond, 0, [&](Offset offset, std::string_view value) {
      REQUIRE(offset == from + values.size());
      values.emplace_back(value);
      return true;
    });
    REQUIRE(next == from + values.size());
    return values;
  }
};

// The first offset that a full read reports as damaged, or 0 if there is none.
Offset first_bad(const LogRows& log) {
  try {
    walk_entries(log, 0, shard, 1, [](Offset, std::string_view, auto) {});
    return 0;
  } catch (const JournalDamaged& damage) {
    return damage.offset;
  }
}

}  // namespace

TEST_CASE("After random appends, truncations and packing, a read from any offset returns the written entries") {
  REQUIRE(rc::check([] {
    Log log;
    const int rounds = *rc::gen::inRange(1, 12);
    for (int round = 1; round <= rounds; ++round) {
      const int parts = *rc::gen::inRange(1, 4);
      for (int part = 0; part < parts; ++part) {
        const auto drop =
            *rc::gen::weightedOneOf<std::size_t>({{3, rc::gen::just<std::size_t>(0)}, {1, rc::gen::inRange<std::size_t>(0, 40)}});
        log.push(drop, *rc::gen::inRange<std::size_t>(0, 50),
                 static_cast<std::uint64_t>(round) * 4 + static_cast<std::uint64_t>(part));
      }
      log.write();
      RC_ASSERT(log.read(1, ~Offset{0}) == log.model);
    }
    const Offset from = *rc::gen::inRange<Offset>(1, log.end() + 2);
    const Offset beyond = *rc::gen::inRange<Offset>(from, log.end() + 3);
    const auto at = [&](Offset offset) {
      return log.model.begin() + static_cast<std::ptrdiff_t>(std::min(offset - 1, log.end()));
    };
    RC_ASSERT(log.read(from, beyond) == std::vector<std::string>(at(from), at(beyond)));
    RC_ASSERT(first_bad(log.disk) == 0);
  }));
}

TEST_CASE("Entries of one write share rows up to the size limit") {
  Log packed, single;
  for (int part = 0; part < 30; ++part) packed.push(0, 20, 1);
  CHECK(packed.write());
  for (int entry = 0; entry < 600; ++entry) {
    single.push(0, 1, 1);
    CHECK_FALSE(single.write());
  }
  CHECK(single.disk.rows.size() == 600);
  CHECK(packed.disk.rows.size() < 80);
  for (const auto& [key, row] : packed.disk.rows) CHECK(row.size() < 80'000);
  CHECK(packed.read(1, 601) == single.read(1, 601));
}

TEST_CASE("A flipped bit, a truncated row or a missing row is reported at the first affected entry") {
  Log log;
  log.push(0, 5, 1);
  log.write();
  log.push(0, 9, 3);
  log.write();
  log.push(0, 3, 3);
  log.write();
  REQUIRE(log.disk.rows.size() == 3);
  const std::string key(log_format::view(log_format::entry_key(0, 14)));
  const std::string whole = log.disk.rows.at(key);
  // The end position of each entry within the row.
  std::vector<std::size_t> ends{whole.size()};
  for (Offset offset = 14; offset > 6; --offset) ends.insert(ends.begin(), ends.front() - log.model[offset - 1].size());
  const auto entry_of = [&](std::size_t byte) {
    return 6 + static_cast<Offset>(std::partition_point(ends.begin(), ends.end(), [&](std::size_t end) { return end <= byte; }) -
                                   ends.begin());
  };
  const std::size_t head = ends.front() - log.model[5].size();
  for (std::size_t byte = 0; byte < whole.size(); ++byte) {
    CAPTURE(byte);
    std::string changed = whole;
    changed[byte] = static_cast<char>(changed[byte] ^ (1 << byte % 8));
    log.disk.rows[key] = changed;
    if (byte >= head)
      CHECK(first_bad(log.disk) == entry_of(byte));
    else if (byte < 5)
      CHECK(first_bad(log.disk) == 6);
    else
      CHECK(first_bad(log.disk) == 6 + (byte - 5) / 4);  // the byte is in that entry's size field
    log.disk.rows[key] = whole.substr(0, byte);
    CHECK(first_bad(log.disk) >= 6);
    CHECK(first_bad(log.disk) <= (byte >= head ? entry_of(byte) : 6));
  }
  log.disk.rows.erase(key);
  CHECK(first_bad(log.disk) == 6);
}

TEST_CASE("A journal's marker file announces packed rows just before the first one is written") {
  samples::TemporaryDirectory directory;
  const auto marker = [&] { return read_file(directory.path() / "JOURNAL"); };
  RocksDbOptions options;
  options.gather_max = std::chrono::seconds(10);
  {
    RocksDbJournal journal(directory.path(), options);
    samples::append_up_to(journal, shard, 1);
    journal.wait_committed(shard, 1);
    CHECK(marker() == "tallystick journal, format 2\n");
    for (Offset offset = 2; offset <= 100; ++offset) {
      const EntryPtr entry = samples::shared_entry_at(shard, offset);
      journal.append(shard, offset, std::span(&entry, 1), offset < 100 ? Commit::soon : Commit::now);
    }
    journal.wait_committed(shard, 100);
    CHECK(marker() == "tallystick journal, format 4\n");
  }
  const RocksDbJournal journal(directory.path());
  for (const Offset from : {1, 2, 50, 100}) {
    const auto entries = journal.read(shard, from, 3);
    REQUIRE(!entries.empty());
    for (std::size_t i = 0; i < entries.size(); ++i) CHECK(stored(*entries[i]) == stored(entry_at(shard, from + i)));
  }
  CHECK(journal.offset_at(shard, entry_at(shard, 60).recorded_at) == 60);
  CHECK(journal.chain_head(shard).offset == 100);
}
