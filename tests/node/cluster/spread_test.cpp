// Accounts that move by themselves from node to node, at a pace of the test.
#include <spdlog/spdlog.h>

#include "tests/node/cluster/fleet.hpp"

using namespace tally;

namespace {

constexpr std::int64_t ms = 1'000'000;
constexpr SpreadPace quickly{500 * ms, 500 * ms, 1'000 * ms, 50 * ms};
const std::vector<std::string> accounts{"one", "two", "three", "four", "five", "six"};

std::size_t led_by(const FleetNode& node) {
  return static_cast<std::size_t>(
      std::count_if(accounts.begin(), accounts.end(), [&](const std::string& account) { return node.hosts(account); }));
}

bool spread(Fleet& fleet) {
  const std::size_t led[] = {led_by(fleet[0]), led_by(fleet[1]), led_by(fleet[2])};
  return led[0] + led[1] + led[2] == accounts.size() && *std::max_element(std::begin(led), std::end(led)) <= 3;
}

// Whether every node knows that accounts stay where they are.
bool all_stay(Fleet& fleet) {
  for (const auto& node : fleet.nodes()) {
    const json::object status = node->ask({{"op", "cluster_status"}});
    for (const json::value& row : status.at("nodes").as_array())
      if (row.as_object().at("spreads").as_bool()) return false;
  }
  return true;
}

}  // namespace

TEST_CASE("Six accounts that one of three nodes leads spread over all, unless a person says that they shall not") {
  spdlog::set_level(spdlog::level::warn);
  Fleet fleet(accounts, quickly);
  CHECK(eventually([&] { return spread(fleet); }));
  for (const std::string& account : accounts) fleet[1].ask(Fleet::deposit(account, "d"));

  fleet[2].ask({{"op", "cluster_spread"}, {"on", false}});
  CHECK(eventually([&] { return all_stay(fleet); }));
  for (const std::string& account : accounts) fleet.lead(account, fleet[0], "a");
  std::this_thread::sleep_for(std::chrono::nanoseconds(2 * (quickly.placed + quickly.calm)));
  CHECK(led_by(fleet[0]) == accounts.size());
  fleet[1].ask({{"op", "cluster_spread"}, {"on", true}});
  CHECK(eventually([&] { return spread(fleet); }));
  CHECK(fleet[1].refusal({{"op", "cluster_spread"}, {"on", false}, {"node", "nobody"}}) ==
        "unknown node 'nobody'. List the nodes with tally cluster status");
}
