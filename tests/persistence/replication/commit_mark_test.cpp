// The commit index that a cluster node saves. A reader of the stopped node's journal relies on it alone.
#include "persistence/log_database.hpp"
#include "persistence/read_only_journal.hpp"
#include "persistence/replication/stored_group.hpp"
#include "tests/persistence/replication/loopback_cluster.hpp"

using namespace tally;
using namespace tally::samples;

namespace {

constexpr std::size_t buffer_bytes = std::size_t{1} << 20;

// Three stopped nodes that all know 20 entries to be committed.
struct StoppedCluster : LoopbackCluster {
  StoppedCluster() : LoopbackCluster(3) {
    grow_to_voters();
    commit_up_to(20);
    await_everywhere(20);
    for (const auto& node : nodes) node->stop();
  }
};

Offset saved_commit(const LoopbackNode& node) {
  const LogDatabase log(node.directory, LogDatabase::Mode::read, buffer_bytes);
  const replication::GroupRows rows = replication::read_group_rows(log, 0, account);
  return rows.marks.offset_at(rows.committed);
}

}  // namespace

TEST_CASE("A node that runs without its peers keeps its saved commit index") {
  const QuietLog quiet;
  StoppedCluster cluster;
  LoopbackNode& node = *cluster.nodes.back();
  REQUIRE(saved_commit(node) == 20);
  node.start();
  CHECK_FALSE(node.journal->replica(account).value().current_ago);
  node.stop();
  CHECK(saved_commit(node) == 20);
}

TEST_CASE("A commit index that an earlier release lowered is restored from the hash chain") {
  const QuietLog quiet;
  StoppedCluster cluster;
  LoopbackNode& node = *cluster.nodes.back();
  {
    LogDatabase log(node.directory, LogDatabase::Mode::write, buffer_bytes);
    rocksdb::WriteBatch batch;
    LogBatch(log, batch).put(Family::side, replication::commit_key(0), replication::commit_value(account, 1));
    log.write(batch);
  }
  REQUIRE(saved_commit(node) < 20);
  CHECK(ReadOnlyJournal(node.directory).committed(account) == 20);
  node.start();
  CHECK(node.journal->committed(account) == 20);
}

TEST_CASE("A reader of a stopped node does not see entries that were never committed") {
  const QuietLog quiet;
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(20);
  LoopbackNode* cut_off = nullptr;
  REQUIRE(comes_true([&] {
    LoopbackNode& leader = cluster.await_leader();
    cluster.network.cut(leader.id);
    try {
      append_up_to(*leader.journal, account, 21);
      cut_off = &leader;
    } catch (const LeadershipLost&) {
      cluster.network.heal();
    }
    return cut_off != nullptr;
  }));
  cut_off->stop();
  const ReadOnlyJournal journal(cut_off->directory);
  CHECK(journal.end(account) == 20);
  CHECK(journal.read(account, 20, 5).size() == 1);
  CHECK(journal.read(account, 21, 1).empty());
}
