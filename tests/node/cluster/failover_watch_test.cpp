// Tests of FailoverWatch, which reports conditions that would prevent trading or a failover.
#include "node/cluster/failover_watch.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// A cluster of the nodes a, b and c, as seen by its leader a.
struct WatchedCluster {
  NodeAlerts::View view{1, {{1, "a", "a:1"}, {2, "b", "b:1"}, {3, "c", "c:1"}}, {2, 3}};
  replication::ReplicaStatus& replica = view.accounts.emplace_back();
  FailoverWatch::Links links;
  FailoverWatch watch;

  WatchedCluster() {
    replica.shard = Symbol("main");
    replica.role = consensus::Role::leader;
    replica.lease = true;
    replica.committed = 100;
    for (const ClusterMember& member : view.members) replica.members.push_back({member.id, consensus::Duty::voter, 100});
  }

  std::string codes_at(int second) {
    std::string codes;
    for (const HealthProblem& problem : watch.look(FailoverWatch::Clock::time_point(std::chrono::seconds(second)), view, links))
      codes += problem.code + (problem.severity == "info" ? " task" : "");
    return codes;
  }
};

}  // namespace

TEST_CASE("A problem is reported if a cluster stays unable to trade or fail over") {
  using consensus::Duty;
  const struct {
    const char* situation;
    void (*arrange)(WatchedCluster&);
    const char* codes;
  } rows[] = {
      {"healthy", [](auto&) {}, ""},
      {"one node", [](auto& c) { c.replica.members.resize(1); }, ""},
      {"two nodes", [](auto& c) { c.replica.members.resize(2); }, "NO_FAILOVER task"},
      {"a witness", [](auto& c) { c.replica.members[2].duty = Duty::witness; }, ""},
      {"two witnesses", [](auto& c) { c.replica.members[1].duty = c.replica.members[2].duty = Duty::witness; }, "NO_FAILOVER"},
      {"a learner", [](auto& c) { c.replica.members[2].duty = Duty::learner; }, "NO_FAILOVER"},
      {"lost writes", [](auto& c) { c.replica.members[2].suspect = true; }, "NO_FAILOVER"},
      {"a stuck follower", [](auto& c) { c.replica.members[2].match = 99; }, "NO_FAILOVER"},
      {"a stopped replica", [](auto& c) { c.replica.role = consensus::Role::stopped; }, "NO_FAILOVER"},
      {"a lost node", [](auto& c) { c.view.reachable.erase(3); }, ""},
      {"a broken link", [](auto& c) { c.links.reached_by_peers.insert(c.view.reachable.extract(3)); }, "LINK_DOWN"},
      {"600 ms", [](auto& c) { c.links.round_trips[2] = 600 * ns_per_ms; }, ""},
      {"one second", [](auto& c) { c.links.round_trips[2] = ns_per_s; }, "LINK_SLOW"},
      {"no lease", [](auto& c) { c.replica.lease = false; }, "NO_LEASE"},
  };
  for (const auto& row : rows) {
    CAPTURE(row.situation);
    WatchedCluster cluster;
    row.arrange(cluster);
    CHECK(cluster.codes_at(0).empty());
    for (const int second : {10, 11, 12}) cluster.codes_at(second);
    CHECK(cluster.codes_at(13) == row.codes);
  }
}
