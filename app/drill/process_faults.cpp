// Processes that end, freeze, or hand over.
#include <signal.h>

#include "app/drill/fault_lists.hpp"
#include "app/exit_code.hpp"

namespace tally::drill {
namespace {

constexpr int hand_over_ms = 5'000;

void kill_leader(Scene& scene, FaultSeen& seen) {
  seen.takes_leader = true;
  DrillNode& node = scene.leading();
  seen.what = "kill -9 of the leader, " + node.name;
  kill_and_restart(scene, node, seen);
}

void kill_follower(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.following();
  seen.what = "kill -9 of a follower, " + node.name;
  kill_and_restart(scene, node, seen);
}

// The successor is killed as soon as it leads.
void kill_successor_too(Scene& scene, FaultSeen& seen) {
  DrillNode& first = scene.leading();
  seen.takes_leader = true;
  seen.at = scene.now();
  kill_node(first, seen);
  std::optional<LeaderSeen> next;
  for (const Ms until = scene.now() + 15'000; !next && scene.now() < until; next = scene.world.leader()) scene.watch(20);
  if (!next) throw CommandFailed(exit_failed, "the drill cannot kill the next leader: no new leader was elected within 15 s. "
                                 "Check the nodes' logs.");
  DrillNode& second = scene.world.node(next->node);
  kill_node(second, seen);
  seen.what = "kill -9 of the leader, " + first.name + ", and of its successor, " + second.name + ", as soon as it is elected";
  scene.watch(scene.pace.dead_ms / 2);
  seen.healed = seen.service_from = scene.now();
  scene.world.start_node(second);
  scene.world.start_node(first);
}

void hand_over(Scene& scene, FaultSeen& seen) {
  const DrillNode& leader = scene.leading();
  const DrillNode& next = scene.following();
  seen.what = "planned leadership transfer from " + leader.name + " to " + next.name;
  seen.takes_leader = true;
  seen.at = seen.service_from = scene.now();
  scene.world.ask(leader, {{"op", "cluster_transfer"}, {"to", next.name}}, 10);
  const auto moved = [&] { return scene.world.leader().value_or(LeaderSeen{}).node == next.name; };
  if (!watch_until(scene, hand_over_ms, moved)) seen.missed = next.name + " did not become the leader";
  scene.watch(500);
  seen.healed = scene.now();
}

void kill_all(Scene& scene, FaultSeen& seen) {
  seen.what = "kill -9 of every node";
  seen.takes_leader = true;
  seen.at = scene.now();
  for (DrillNode& node : scene.world.nodes()) node.process->signal(SIGKILL);
  for (DrillNode& node : scene.world.nodes()) kill_node(node, seen);
  scene.watch(500);
  seen.healed = seen.service_from = scene.now();
  for (auto node = scene.world.nodes().rbegin(); node != scene.world.nodes().rend(); ++node) scene.world.start_node(*node);
}

void stop_leader(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.leading();
  seen.what = "SIGSTOP of the leader, " + node.name + ", for " + std::to_string(scene.pace.stopped_ms) + " ms";
  seen.takes_leader = true;
  seen.node = node.name;
  seen.silences = true;
  freeze_node(node, seen);
  seen.at = scene.now();
  scene.watch(scene.pace.stopped_ms);
  scene.await_tree_without(node);
  seen.healed = scene.now();
  wake_node(node);
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
}

void kill_venue(Scene& scene, FaultSeen& seen) {
  seen.what = "kill -9 of the venue";
  if (scene.world.venue().kill() != "signal 9") seen.unmet = "the venue had already terminated: " + scene.world.venue().ended();
  seen.at = seen.service_from = scene.now();  // an account takes commands without a venue
  scene.watch(500);
  seen.healed = scene.now();
  scene.world.start_venue();
}

void stop_venue(Scene& scene, FaultSeen& seen) {
  seen.what = "SIGSTOP of the venue for 7 s, with its connections left open";
  if (!scene.world.venue().freeze()) seen.missed = "the venue did not freeze";
  seen.at = seen.service_from = scene.now();
  scene.watch(7'000);
  seen.healed = scene.now();
  scene.world.venue().signal(SIGCONT);
}

}  // namespace

void kill_node(DrillNode& node, FaultSeen& seen) {
  if (const std::string ended = node.process->kill(); ended != "signal 9")
    seen.unmet = node.name + " had already terminated before it was killed: " + ended;
}

void freeze_node(DrillNode& node, FaultSeen& seen) {
  node.stopped = true;
  if (!node.process->freeze()) seen.missed = node.name + " did not freeze";
}

void wake_node(DrillNode& node) {
  node.process->signal(SIGCONT);
  node.stopped = false;
}

void kill_and_restart(Scene& scene, DrillNode& node, FaultSeen& seen) {
  seen.node = node.name;
  seen.silences = true;
  seen.at = scene.now();
  kill_node(node, seen);
  scene.watch(scene.pace.dead_ms);
  scene.await_tree_without(node);
  seen.healed = scene.now();
  scene.world.start_node(node);
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
}

void add_process_faults(std::vector<Fault>& all) {
  all.push_back({"leader-killed", "the leader is killed (kill -9) and restarted after two seconds", 1, can_always,
                 kill_leader, true});
  all.push_back(
      {"follower-killed", "a follower is killed and restarted after two seconds", 2, can_always, kill_follower, true});
  all.push_back({"all-killed", "all nodes are killed at once and restarted in a different order", 1, can_always, kill_all, true});
  all.push_back({"leader-stopped", "the leader is frozen (SIGSTOP) for longer than its lease, then resumed", 1, can_always,
                 stop_leader, true});
  all.push_back({"hand-over", "leadership is transferred to another node, as before maintenance", 2, can_always, hand_over,
                 true});
  all.push_back({"successor-killed", "the leader is killed, then its successor is killed", 3, can_always,
                 kill_successor_too, true});
  all.push_back(
      {"venue-killed", "the venue is killed with orders in flight, then restarted", 1, can_always, kill_venue, true});
  all.push_back(
      {"venue-silent", "the venue is frozen with its connections open, then resumed", 1, can_always, stop_venue});
}

}  // namespace tally::drill
