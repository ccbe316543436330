// Clocks that say something else. A node compares no clock with another node's, and takes durations only, of CLOCK_BOOTTIME and
// CLOCK_MONOTONIC; the wall clock is written down, and nothing follows from it.
#include <unistd.h>

#include <fstream>
#include <iterator>

#include "app/drill/fault_lists.hpp"

namespace tally::drill {
namespace {

std::string time_namespace_missing() {
  if (::geteuid() != 0) return "creating a time namespace requires root";
  static const bool there = ::system("unshare --fork --time --boottime 1000 true > /dev/null 2>&1") == 0;
  return there ? "" : "`unshare --time` is not available, or the kernel does not support time namespaces";
}

// As if its machine had been up, and asleep, for days: boottime and monotonic time are far from the others', and far apart.
void shift_boot_clock(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.leading();
  seen.what = "the leader, " + node.name +
              ", is killed and leads again with its boot clock 11 days ahead and its monotonic clock 1 day ahead";
  seen.takes_leader = true;
  seen.at = scene.now();
  kill_node(node, seen);
  scene.watch(500);
  seen.healed = scene.now();
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
  scene.world.start_node(node, {"/usr/bin/unshare", "--fork", "--kill-child", "--time", "--boottime", "1000000", "--monotonic",
                                "100000", (scene.world.programs() / "tallyd").string()});
  if (scene.world.clustered()) {
    watch_until(scene, 15'000,
                [&] { return scene.world.sight_of(node).value_or(ShardSight{}).reachable == scene.world.nodes().size(); });
    if (scene.leading().name != node.name) scene.world.ask(scene.leading(), {{"op", "cluster_transfer"}, {"to", node.name}}, 10);
  }
  scene.watch(3'000);
  std::ifstream offsets("/proc/" + std::to_string(node.process->pid()) + "/timens_offsets");
  const std::string clocks{std::istreambuf_iterator<char>(offsets), {}};
  if (clocks.find("1000000") == std::string::npos) seen.missed = "the clocks of " + node.name + " were not shifted";
  if (const auto leader = scene.world.leader(); !leader || leader->node != node.name)
    seen.unmet = node.name + " did not become the leader on request";
  node.process->kill();   // what stands between hands on no signal but this
  scene.watch(500);
  scene.world.start_node(node);
  seen.healed = scene.now();
  if (!scene.majority_without_one()) seen.service_from = seen.healed;
}

}  // namespace

void add_clock_faults(std::vector<Fault>& all) {
  all.push_back({"boot-clock-shifted", "the leader's boot and monotonic clocks are days ahead of the other nodes", 1,
                 time_namespace_missing, shift_boot_clock});
  all.push_back(
      {"wall-clock-jumps", "the wall clock of a running node jumps by an hour", 1,
       cannot("the wall clock cannot be changed for one process. tests/actors/live_host and tests/persistence/simulation cover this fault."),
       never});
  all.push_back({"machine-sleeps",
                 "the machine suspends and resumes, so the boot clock advances and the monotonic clock does not", 1,
                 cannot("a drill cannot run on a suspended machine. tests/persistence/consensus and tests/persistence/simulation cover clock drift."),
                 never});
}

}  // namespace tally::drill
