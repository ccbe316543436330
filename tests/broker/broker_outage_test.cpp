// When a node that cannot reach the broker gives up the account, in simulated time.
#include "app/service/broker_outage.hpp"

#include <array>

#include "tests/catch.hpp"

using namespace tally;
using namespace std::chrono_literals;

namespace {

// An unready leader hands over to the first ready node, as in node/cluster/account_fitness.cpp.
struct OutageCluster {
  OutageCluster() { run(1min, {true, true, true}); }

  // Returns the number of handovers.
  int run(std::chrono::seconds duration, std::array<bool, 3> online) {
    const int before = pid;
    for (const auto end = now + duration; now < end; now += 1s) {
      nodes.at(leader).observe(pid, online.at(leader), "timeout", now);
      for (std::size_t other = 0; other < nodes.size(); ++other) {
        if (other != leader && online.at(leader)) nodes.at(other).observe_connected_leader();
        if (is_ready(leader) || !is_ready(other)) continue;
        leader = other;
        ++pid;
      }
    }
    return pid - before;
  }
  bool is_ready(std::size_t node) const { return nodes.at(node).unready(now).empty(); }

  std::array<BrokerOutage, 3> nodes{};
  std::size_t leader = 0;
  int pid = 1;
  BrokerOutage::Clock::time_point now{};
};

}  // namespace

TEST_CASE("The account moves to the node that reaches the broker, but not during a short interruption") {
  OutageCluster cluster;
  for (int i = 0; i < 3; ++i) CHECK(cluster.run(10s, {false, true, true}) + cluster.run(1s, {true, true, true}) == 0);
  CHECK(cluster.run(35s, {false, false, true}) == 2);
  CHECK(cluster.leader == 2);
  CHECK(cluster.run(1h, {false, false, true}) == 0);
}

TEST_CASE("If the broker is down for all, the account waits on the node that was connected, and moves ever more rarely") {
  OutageCluster cluster;
  CHECK(cluster.run(5min, {}) == 3);
  CHECK(cluster.leader == 0);
  cluster.run(3h, {});
  CHECK(cluster.run(10h, {}) <= 3 * 20);

  SECTION("it returns for all") {
    CHECK(cluster.run(5min, {true, true, true}) == 0);
    CHECK((cluster.is_ready(0) && cluster.is_ready(1) && cluster.is_ready(2)));
    cluster.run(1h, {true, true, true});
    CHECK(cluster.run(5min, {}) == 3);
  }
  SECTION("it returns only for a standby") {
    std::array<bool, 3> online{};
    online.at((cluster.leader + 1) % 3) = true;
    cluster.run(31min, online);
    CHECK(online.at(cluster.leader));
  }
}
