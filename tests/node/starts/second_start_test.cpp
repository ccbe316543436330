// Restarts from snapshots. A shard resumes from its last snapshot, however long its journal is, and gets the same state as from a
// full replay.
#include <boost/json.hpp>

#include "actors/host/live/node.hpp"
#include "actors/host/shard/standby.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/shard/histories.hpp"
#include "tests/node/starts/counted_reads.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;
using namespace tally::slice;

namespace {

const Symbol shard("account-1");

// A journal of random inputs, without snapshots.
std::shared_ptr<MemoryJournal> past_of(std::uint64_t seed, Offset entries) {
  auto journal = std::make_shared<MemoryJournal>();
  DeterministicHost host(
      program(), shard, [&](const Entry& entry) { journal->append(shard, entry); }, journal.get());
  std::mt19937_64 random(seed);
  for (int step = 1; journal->end(shard) < entries; ++step) host.submit(random_input(random, step), {step * 400});
  return journal;
}

// Starts and stops a node on the journal. Returns the number of entries read.
std::uint64_t entries_of_a_start(const std::shared_ptr<CountedReads>& journal, int inputs = 0) {
  journal->entries();
  auto time = std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest);
  Node node("n1", journal, time);
  ShardOptions options;
  options.shard = shard;
  options.program = &program();
  node.start_shard(options);
  node.settle();
  const std::uint64_t read = journal->entries();
  std::mt19937_64 random(99);
  for (int step = 1; step <= inputs; ++step) node.submit(shard, {random_input(random, 1'000'000 + step)}, "test", nullptr);
  node.settle();
  return read;
}

// The state of every entity, recovered from the snapshots or by a full replay.
std::map<EntityRef, std::vector<std::byte>> states_of(const Journal& journal, bool from_snapshots) {
  MemoryJournal bare;
  for_each_entry(journal, shard, 1, journal.end(shard), [&](const Entry& entry) { bare.append(shard, entry); });
  Standby standby(program(), shard, from_snapshots ? journal : bare);
  standby.follow(journal.end(shard));
  std::map<EntityRef, std::vector<std::byte>> states;
  for (const auto& [entity, cell] : standby.take_cells()) states[entity] = cell->state_bytes();
  return states;
}

}  // namespace

TEST_CASE("The second start of an idle shard reads only a few entries, however long its journal is") {
  std::vector<std::uint64_t> second;
  for (const Offset entries : {6'000, 24'000}) {
    const auto journal = std::make_shared<CountedReads>(past_of(1, entries));
    CHECK(entries_of_a_start(journal) >= entries);
    second.push_back(entries_of_a_start(journal));
    CHECK(entries_of_a_start(journal) < 64);
  }
  CAPTURE(second);
  CHECK(second[0] < 64);
  CHECK(second[1] == second[0]);
}

TEST_CASE("The snapshots of a start and of a clean stop equal the state of a full replay", "[histories]") {
  for (const std::uint64_t seed : seed_rotation::history_seeds(8)) {
    CAPTURE(seed);
    const auto journal = std::make_shared<CountedReads>(past_of(seed, 5'000 + seed % 9 * 97));
    entries_of_a_start(journal, 400);
    CHECK(entries_of_a_start(journal) < 64);  // the snapshot at the stop covers the inputs since the start
    REQUIRE(states_of(*journal, true) == states_of(*journal, false));
  }
}

TEST_CASE("A standby that catches up in steps writes snapshots that are valid for recovery") {
  const auto past = past_of(5, 9'000);
  Standby standby(program(), shard, *past);
  for (Offset upto = 100; upto < past->end(shard); upto += 1'700) {
    while (!standby.follow(upto, 256)) continue;
    const auto snapshot = standby.take_snapshot();
    if (upto <= Standby::worth_a_snapshot) CHECK(snapshot.empty());
    past->put_snapshots(shard, snapshot);
  }
  const auto journal = std::make_shared<CountedReads>(past);
  REQUIRE(past->snapshots(shard).size() > 3);
  CHECK(states_of(*past, true) == states_of(*past, false));
  CHECK(entries_of_a_start(journal) < 6'000);
}
