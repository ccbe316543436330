// What each node of a cluster says of its links and shards, before and after one falls.
#include <spdlog/spdlog.h>

#include "tests/node/cluster/fleet.hpp"

using namespace tally;

namespace {

// nullopt: no sample with these values of its labels.
std::optional<double> figure(const FleetNode& node, const std::string& name, const std::vector<std::string>& values) {
  for (const MetricFamilyOf& family : node.metrics()) {
    if (family.name != name) continue;
    for (const MetricSample& sample : family.samples) {
      std::vector<std::string> of;
      for (const auto& [label, value] : sample.labels) of.push_back(value);
      if (of == values) return sample.value;
    }
  }
  return std::nullopt;
}

}  // namespace

TEST_CASE("Every node of a cluster says what it sees of links and shards, and of a node that fell") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  fleet.lead("one", fleet[0], "a");
  fleet[1].ask(Fleet::deposit("one", "d"));
  CHECK(eventually([&] { return figure(fleet[1], "tally_link_round_trip_seconds", {"a"}).value_or(0) > 0; }));
  CHECK(figure(fleet[1], "tally_link_up", {"a"}) == 1.0);
  CHECK(figure(fleet[0], "tally_shard_hosted", {"one"}) == 1.0);
  CHECK(figure(fleet[1], "tally_shard_hosted", {"one"}) == 0.0);
  CHECK(figure(fleet[0], "tally_shard_role", {"one", "leader"}) == 1.0);
  CHECK(eventually([&] { return figure(fleet[0], "tally_shard_follower_lag_entries", {"one", "b"}) == 0.0; }));
  CHECK_FALSE(figure(fleet[1], "tally_shard_follower_lag_entries", {"one", "b"}));
  REQUIRE(eventually([&] { return figure(fleet[1], "tally_link_up", {"c"}) == 1.0; }));
  const double changes = *figure(fleet[1], "tally_link_changes_total", {"c"});

  fleet[2].fall();
  CHECK(eventually([&] { return figure(fleet[1], "tally_link_up", {"c"}) == 0.0; }));
  CHECK(figure(fleet[1], "tally_link_changes_total", {"c"}) == changes + 1);
  CHECK_FALSE(figure(fleet[1], "tally_link_round_trip_seconds", {"c"}));
  fleet[1].ask(Fleet::deposit("one", "d2"));
  CHECK(eventually([&] { return figure(fleet[0], "tally_shard_follower_lag_entries", {"one", "c"}).value_or(0) > 0; }));
  fleet[2].start();
  CHECK(eventually([&] { return figure(fleet[1], "tally_link_changes_total", {"c"}) == changes + 2; }));
  CHECK(eventually([&] { return figure(fleet[0], "tally_shard_follower_lag_entries", {"one", "c"}) == 0.0; }));
  spdlog::set_level(spdlog::level::warn);
}
