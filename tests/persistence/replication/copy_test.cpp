// A copy of a member's log becomes the journal of somebody else.
#include "persistence/replication/recovery.hpp"
#include "persistence/verify.hpp"
#include "tests/persistence/replication/loopback_cluster.hpp"

using namespace tally;
using namespace tally::samples;

namespace {

// By a leader that nobody hears any more, so that they are never committed. Where it noticed before it had appended: once more.
LoopbackNode& append_unheard(LoopbackCluster& cluster, Offset last) {
  for (;;) {
    LoopbackNode& leader = cluster.await_leader();
    cluster.network.cut(leader.id);
    try {
      append_up_to(*leader.journal, account, last);
      return leader;
    } catch (const LeadershipLost&) {
      cluster.network.heal();
    }
  }
}

}  // namespace

TEST_CASE("A copy of a leader's log ends where it was committed, and is led by a new node that the old ones do not hear") {
  const QuietLog quiet;
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(30);
  cluster.await_everywhere(30);
  LoopbackNode& leader = append_unheard(cluster, 35);
  REQUIRE(
      comes_true([&] { return !verify(leader.directory).shards.empty() && verify(leader.directory).shards.at(0).end == 35; }));

  const auto committed = leader.journal->checkpoint();
  CHECK(committed.at(account) == 30);
  const auto copy = cluster.root.path() / "copy";
  std::filesystem::copy(RocksDbJournal::checkpoint_of(leader.directory), copy, std::filesystem::copy_options::recursive);
  const auto shards = replication::found_copy(copy, committed);
  REQUIRE(shards.size() == 1);
  CHECK(shards[0].end == 30);
  CHECK(verify(copy).sound());
  CHECK_THROWS_AS(replication::found_copy(copy, committed), JournalError);  // it is somebody's by now

  cluster.network.heal();
  LoopbackNode restored(cluster.network, copy, false);
  for (const auto& node : cluster.nodes) CHECK(restored.id != node->id);
  REQUIRE(comes_true([&] { return restored.takes_over(); }));
  append_up_to(*restored.journal, account, 32);
  restored.journal->wait_committed(account, 32);
  cluster.commit_up_to(60);   // the old ones go on
  cluster.await_everywhere(60);
  CHECK(restored.journal->committed(account) == 32);
  CHECK(restored.journal->replicas().at(0).members.size() == 1);
  CHECK(restored.journal->later_generation(account) != 0);   // what it writes is told from what the old ones write
  CHECK(leader.journal->later_generation(account) == 0);
}

TEST_CASE("Of a node alone a copy keeps all that was on its disk, while it is written on") {
  TemporaryDirectory root;
  RocksDbOptions options;
  options.disk_reserve_bytes = 0;
  options.write_buffer_bytes = 1 << 20;   // files come and go while copies are made
  RocksDbJournal journal(root.path() / "journal", options);
  for (Offset round = 1; round <= 5; ++round) {
    const Offset before = round * 2'000;
    append_up_to(journal, account, before);
    journal.wait_committed(account, before);
    append_up_to(journal, account, before + 500);
    const auto committed = journal.checkpoint();
    CHECK(committed.at(account) >= before);
    const auto copy = root.path() / std::to_string(round);
    std::filesystem::copy(RocksDbJournal::checkpoint_of(root.path() / "journal"), copy, std::filesystem::copy_options::recursive);
    CHECK(replication::found_copy(copy, committed).at(0).end >= before);
    const RocksDbJournal restored(copy, options);
    const Offset end = restored.committed(account);
    CHECK(end >= before);
    for_each_entry(restored, account, 1, end,
                   [&](const Entry& entry) { REQUIRE(stored(entry) == stored(entry_at(account, entry.offset))); });
  }
}
