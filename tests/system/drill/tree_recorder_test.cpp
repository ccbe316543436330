// Tests of how a failure drill groups its samples of the actor supervision tree into phases.
#include "app/drill/tree_recorder.hpp"

#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::drill;

namespace {

std::vector<SupervisionRow> tree_led_by(const std::string& leader, const std::string& actor_state, std::uint64_t events) {
  AccountHealth account{"demo", leader};
  account.replicas = {{leader, "leader"}};
  const NodeHealth health{"b", "drill", {{"a", false, leader == "a"}, {"b", true, true}}, {account}};
  return supervision_tree(health, "demo", {{"node/demo/investor/ann", actor_state, 0, events, 0, 0}});
}

}  // namespace

TEST_CASE("A failover or a stopped actor starts a phase, and ordinary work only updates it") {
  std::vector<TreePhase> phases;
  CHECK(add_tree_sample(phases, 0, tree_led_by("a", "running", 1)));
  CHECK_FALSE(add_tree_sample(phases, 1, tree_led_by("a", "passive", 7)));
  add_tree_sample(phases, 2, tree_led_by("", "running", 7));
  add_tree_sample(phases, 3, tree_led_by("b", "stopped", 7));
  add_tree_sample(phases, 4, {});
  REQUIRE(phases.size() == 4);
  CHECK(phases[0].at == 0);
  CHECK(phases[0].summary == "The actors run on a");
  CHECK(phases[0].rows.at(4).version == 7);
  CHECK(phases[1].summary == "No leader, a is unreachable");
  CHECK(phases[2].summary == "The actors run on b, a is unreachable, investor/ann has stopped");
  CHECK(phases[3].summary == "No node responds");
  CHECK(host_of_actors(phases[1].rows).empty());
  CHECK(host_of_actors(phases[2].rows) == "b");
}

TEST_CASE("A long drill keeps only its newest phases") {
  std::vector<TreePhase> phases;
  for (Ms at = 0; at < 150; ++at) add_tree_sample(phases, at, tree_led_by(at % 2 == 0 ? "a" : "b", "running", 1));
  CHECK(phases.size() == tree_phases_max);
  CHECK(phases.back().at == 149);
}
