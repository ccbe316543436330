// Journals of three nodes, each with a RocksDB of its own, over a network in this process.
#include <spdlog/spdlog.h>

#include <filesystem>
#include <fstream>

#include "persistence/replication/recovery.hpp"
#include "persistence/verify.hpp"
#include "tests/persistence/replication/loopback_cluster.hpp"

using namespace tally;
using namespace tally::samples;
using namespace std::chrono_literals;

TEST_CASE("A founder leads alone; nodes learn, vote, and all have the same entries") {
  LoopbackCluster cluster(3);
  cluster.commit_up_to(50);
  cluster.grow_to_voters();
  cluster.commit_up_to(200);
  cluster.await_everywhere(200);
  cluster.check_equal(200);
  for (const auto& node : cluster.nodes) {
    node->stop();
    CHECK(verify(node->directory).sound());
  }
}

TEST_CASE("What was committed outlives a leader that falls, and the fallen one follows when it is back") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(100);
  LoopbackNode& first = cluster.await_leader();
  first.stop();
  cluster.commit_up_to(150);
  CHECK(&cluster.await_leader() != &first);
  first.start();
  cluster.commit_up_to(180);
  cluster.await_everywhere(180);
  cluster.check_equal(180);
}

TEST_CASE("A leader that is cut off commits nothing, may not act, and its entries give way to others'") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(20);
  LoopbackNode& old = cluster.await_leader();
  REQUIRE(comes_true([&] { return old.journal->may_act(account); }));
  cluster.network.cut(old.id);
  const EntryPtr stray = std::make_shared<const Entry>(entry_at(account, 21, 3));  // not what the others will have there
  old.journal->append(account, 21, std::span(&stray, 1));
  CHECK_THROWS_AS(old.journal->wait_committed(account, 21), LeadershipLost);
  CHECK_FALSE(old.journal->may_act(account));
  CHECK(old.journal->committed(account) == 20);
  cluster.commit_up_to(60);
  CHECK_FALSE(old.journal->may_act(account));
  cluster.network.heal();
  cluster.await_everywhere(60);
  cluster.check_equal(60);
  old.stop();
  CHECK(verify(old.directory).sound());
}

TEST_CASE("Whoever wrote is told that its leadership is over, though it writes no more; nobody else is told anything") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  LoopbackNode& old = cluster.await_leader();
  std::map<NodeId, std::atomic<int>> told;
  for (const auto& node : cluster.nodes) {
    auto& count = told[node->id];
    node->journal->on_commit(account, [&count](Offset offset) { count += offset == 0; });
  }
  old.journal->take_over(account);
  CHECK(told[old.id] == 0);
  cluster.network.cut(old.id);
  CHECK(comes_true([&] { return told[old.id] == 1; }));
  for (const auto& node : cluster.nodes)
    if (node->id != old.id) CHECK(told[node->id] == 0);
  for (const auto& node : cluster.nodes) node->stop();   // before what they call is gone
}

TEST_CASE("Two nodes never may act at once, whoever is cut off") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  std::atomic<bool> done{false};
  std::atomic<int> both{0}, acts{0};
  std::thread watcher([&] {
    while (!done) {
      int holding = 0;
      for (const auto& node : cluster.nodes) holding += node->journal->may_act(account);
      acts += holding > 0;
      both += holding > 1;
      std::this_thread::sleep_for(1ms);
    }
  });
  Offset last = 0;
  for (int round = 0; round < 4; ++round) {
    cluster.commit_up_to(last += 10);
    LoopbackNode& leader = cluster.await_leader();
    REQUIRE(comes_true([&] { return leader.journal->may_act(account) || cluster.leader() != &leader; }));
    cluster.network.cut(leader.id);
    cluster.commit_up_to(last += 10);
    cluster.network.heal();
  }
  done = true;
  watcher.join();
  CHECK(both == 0);
  CHECK(acts > 0);
}

TEST_CASE("A node that joins late gets the whole history from a leader's disk, and only a lost piece is sent twice") {
  LoopbackCluster cluster(1);
  cluster.commit_up_to(3'000);
  cluster.nodes.front()->stop();
  cluster.nodes.front()->start();
  cluster.commit_up_to(5'000);
  LoopbackNode& late = cluster.add(false);
  cluster.network.stall();
  cluster.change({consensus::Change::Kind::add_learner, late.id, false, false});
  REQUIRE(comes_true([&] { return !cluster.network.stalled().empty(); }));
  std::this_thread::sleep_for(1s);  // the node repeats its request twice
  CHECK(std::ranges::count_if(cluster.network.stalled(), [](const Frame& frame) { return frame.size() > 10'000; }) == 1);
  cluster.network.lose_stalled();
  cluster.await_everywhere(5'000);
  cluster.change({consensus::Change::Kind::promote, late.id, false, false});
  cluster.commit_up_to(5'100);
  cluster.await_everywhere(5'100);
  cluster.check_equal(5'100);
  late.stop();
  CHECK(verify(late.directory).sound());
  late.start();
  cluster.commit_up_to(5'200);
}

TEST_CASE("Leadership is handed over, and the successor acts without waiting for the old lease") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(30);
  LoopbackNode& old = cluster.await_leader();
  REQUIRE(comes_true([&] { return old.journal->may_act(account); }));
  LoopbackNode& next =
      *std::find_if(cluster.nodes.begin(), cluster.nodes.end(), [&](const auto& node) { return node.get() != &old; })->get();
  REQUIRE(comes_true([&] { return old.journal->transfer(account, next.id, true) == consensus::Refusal::none; }));
  CHECK_FALSE(old.journal->may_act(account));
  REQUIRE(comes_true([&] { return &cluster.await_leader() == &next; }));
  REQUIRE(comes_true([&] { return next.journal->may_act(account); }));
  cluster.commit_up_to(40);
  cluster.await_everywhere(40);
  cluster.check_equal(40);
}

TEST_CASE("A disk that went back in time takes part again only after it has caught up") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(50);
  LoopbackNode& node = *std::find_if(cluster.nodes.begin(), cluster.nodes.end(), [&](const auto& n) {
                          return n.get() != &cluster.await_leader();
                        })->get();
  node.stop();
  const auto older = cluster.root.path() / "older";
  std::filesystem::copy(node.directory, older, std::filesystem::copy_options::recursive);
  node.start();
  cluster.commit_up_to(150);
  cluster.await_everywhere(150);
  node.stop();
  // The database is the older one; its second records are those of today.
  std::filesystem::remove_all(node.directory / "data");
  std::filesystem::copy(older / "data", node.directory / "data", std::filesystem::copy_options::recursive);
  node.start();
  CHECK(comes_true([&] {
    const auto all = node.journal->replicas();
    return all.size() == 1 && all[0].suspect;
  }));
  cluster.commit_up_to(200);
  cluster.await_everywhere(200);
  cluster.check_equal(200);
  CHECK(comes_true([&] { return !node.journal->replicas().at(0).suspect; }));
}

TEST_CASE("A member of a cluster is not written while it is opened by itself") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(10);
  cluster.await_everywhere(10);
  const auto directory = cluster.nodes.front()->directory;
  for (const auto& node : cluster.nodes) node->stop();
  RocksDbOptions options;
  options.disk_reserve_bytes = 0;
  RocksDbJournal alone(directory, options);
  const EntryPtr entry = shared_entry_at(account, alone.end(account) + 1);
  CHECK_THROWS_AS(alone.append(account, entry->offset, std::span(&entry, 1)), LeadershipLost);
  CHECK_THROWS_AS(alone.take_over(account), LeadershipLost);
}

TEST_CASE("Where a majority is gone for good, one disk goes on alone, and the old side is not heard any more") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(40);
  cluster.await_everywhere(40);
  for (const auto& node : cluster.nodes) node->stop();
  LoopbackNode& survivor = *cluster.nodes[1];
  const auto recovered = replication::recover_alone(survivor.directory);
  REQUIRE(recovered.size() == 1);
  CHECK(recovered[0].generation == 2);
  CHECK(recovered[0].end == 40);
  survivor.start();
  cluster.commit_up_to(60);
  for (const std::size_t old : {0, 2}) {
    cluster.nodes[old]->start();
    CHECK(comes_true([&] { return cluster.nodes[old]->journal->replicas().at(0).role == consensus::Role::stopped; }));
  }
  cluster.commit_up_to(80);
  CHECK(survivor.journal->committed(account) == 80);
  CHECK(survivor.journal->replicas().at(0).members.size() == 1);
  survivor.stop();
  CHECK(verify(survivor.directory).sound());
}

TEST_CASE("Opened by itself, a member's disk shows what was committed, up to the last entry after a clean stop") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(25);
  cluster.await_everywhere(25);
  for (const auto& node : cluster.nodes) node->stop();
  for (const auto& node : cluster.nodes) {
    RocksDbOptions options;
    options.disk_reserve_bytes = 0;
    const RocksDbJournal alone(node->directory, options);
    CHECK(alone.committed(account) == 25);
    CHECK(alone.end(account) == 25);
  }
}

// Found by the simulated cluster: nothing of the new term could be committed before the one behind had caught up, and it was
// given no history before something was.
TEST_CASE("Whoever leads brings up to date whom its majority needs, before anything of its term is committed") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(10);
  LoopbackNode& leader = cluster.await_leader();
  LoopbackNode& behind = *cluster.nodes[&leader == cluster.nodes[2].get() ? 1 : 2];
  behind.stop();
  cluster.commit_up_to(600);  // far more than a leader keeps in memory
  cluster.await_leader().stop();
  behind.start();
  cluster.commit_up_to(601);
  CHECK(cluster.await_leader().journal->committed(account) >= 601);
}

TEST_CASE("A read barrier names what is committed, and one of a leader that is cut off is never answered") {
  LoopbackCluster cluster(3);
  cluster.grow_to_voters();
  cluster.commit_up_to(20);
  LoopbackNode& old = cluster.await_leader();
  CHECK(old.journal->read_barrier(account, 5s) == 20);
  for (const auto& node : cluster.nodes)
    if (node.get() != &old) CHECK_THROWS_AS(node->journal->read_barrier(account, 5s), LeadershipLost);

  cluster.network.cut(old.id);
  CHECK_THROWS_AS(old.journal->read_barrier(account, 5s),
                  JournalError);  // it still believes that it leads, or knows better already
  old.stop();
  cluster.commit_up_to(30);
  CHECK(cluster.await_leader().journal->read_barrier(account, 5s) == 30);
  cluster.network.heal();
  old.start();
  cluster.await_everywhere(30);
}
