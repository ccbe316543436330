// A node whose peers run another version. Each peer is replaced by a bare transport with its id, address and another version.
#include <spdlog/spdlog.h>

#include "messages/formats.hpp"
#include "node/cluster/cluster_address.hpp"
#include "persistence/replication/identity.hpp"
#include "tests/node/cluster/fleet.hpp"

using namespace tally;

namespace {

std::unique_ptr<cluster::CafTransport> replace_by_version(FleetNode& node, std::uint32_t version) {
  node.fall();
  const ClusterSettings settings = *read_cluster_settings(node.data());
  cluster::TransportSettings link;
  link.self = replication::node_identity(node.data().journal());
  link.cluster = settings.cluster;
  link.name = settings.name;
  link.listen = address_of(settings.listen);
  link.version = version;
  auto transport = std::make_unique<cluster::CafTransport>(link);
  transport->start();
  return transport;
}

bool has_problem(const std::vector<HealthProblem>& problems, std::string_view text, std::string_view remedy) {
  return std::ranges::any_of(problems, [&](const HealthProblem& one) { return one.text.contains(text) && one.remedy == remedy; });
}

}  // namespace

TEST_CASE("The status names each node of another version and the node to upgrade, and does not suggest a recovery") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  const auto health = [&] { return health_in(fleet[0].ask({{"op", "health"}})); };
  auto older = replace_by_version(fleet[1], 2);
  auto newer = replace_by_version(fleet[2], newest_rules + 1);
  REQUIRE(eventually([&] {
    const NodeHealth now = health();
    return has_problem(problems_of(now), "Node b runs an older version", "Upgrade node b.") &&
           has_problem(problems_of(now), "Node c runs a newer version", "Upgrade node a.") &&
           has_problem(problems_of(now.accounts.at(0)), "Node a has no leader", "Upgrade the remaining nodes.");
  }));
  const std::vector<HealthProblem> problems = problems_of(health());
  CHECK(std::ranges::count(problems, "NODE_LOST", &HealthProblem::code) == 2);

  older.reset();
  fleet[1].start();
  fleet.await_host("one");
  CHECK_FALSE(has_problem(problems_of(health()), "Node b runs", "Upgrade node b."));
}
