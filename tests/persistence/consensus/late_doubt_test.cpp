// Losses of a follower's data that the leader learns of late, or not at all.
#include "tests/support/catch.hpp"
#include "tests/persistence/consensus/cluster.hpp"

using namespace tally::consensus;

TEST_CASE("A late word of a loss that is long made good does not shut a node out") {
  Cluster cluster(voters(3));
  const NodeId leader = cluster.await_leader();
  const NodeId follower = leader == 1 ? 2 : 1;
  std::optional<Message> late;
  cluster.crash(follower);
  cluster.passes = [&](const Message& message) {
    if (message.from == follower && is<HeartbeatReply>(message)) late = message;
    return message.from != follower;
  };
  cluster.start(follower, true);
  cluster.pass(100 * ms);
  REQUIRE(late);
  REQUIRE(std::get<HeartbeatReply>(late->body).soundness.suspect);

  cluster.crash(follower);
  cluster.heal();
  cluster.at(follower).settings.seed += 100;   // of which a loss has its name
  cluster.start(follower, true);
  cluster.pass(1'000 * ms);
  REQUIRE(cluster.leads(leader));
  REQUIRE_FALSE(cluster.core(follower).suspect());

  cluster.deliver(*late);
  cluster.propose(leader, "afterwards");
  cluster.pass(1'000 * ms);
  CHECK(cluster.leads(leader));
  CHECK(cluster.core(follower).commit() == cluster.core(leader).commit());
  CHECK_FALSE(cluster.core(leader).progress_of(follower)->soundness.suspect);
}

TEST_CASE("A follower catches up after its files were restored from an older copy without its noticing") {
  Cluster cluster(voters(3));
  const NodeId leader = cluster.await_leader();
  const NodeId follower = leader == 1 ? 2 : 1;
  const Stored older_copy = cluster.at(follower).disk;
  const Index acknowledged = cluster.propose(leader, "before");
  cluster.pass(100 * ms);
  REQUIRE(cluster.core(leader).progress_of(follower)->match == acknowledged);

  cluster.crash(follower);
  cluster.at(follower).disk = older_copy;
  int refusals = 0;
  cluster.passes = [&](const Message& message) {
    return !is<AppendReply>(message) || std::get<AppendReply>(message.body).accepted || ++refusals < 100;
  };
  cluster.start(follower);
  cluster.pass(1'000 * ms);
  CHECK(cluster.leads(leader));
  CHECK(cluster.core(follower).commit() == acknowledged);
  CHECK(refusals < 5);
}
