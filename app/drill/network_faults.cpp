// What a network does: the drill's proxies stand between the nodes. The way to the venue stays open, so that a node that others
// cannot hear could still send orders: that it does not is the point.
#include "app/drill/fault_lists.hpp"

namespace tally::drill {
namespace {

constexpr int apart_ms = 5'000;

void heal(Scene& scene, FaultSeen& seen, const DrillNode* isolated = nullptr) {
  scene.watch(apart_ms);
  if (isolated) scene.await_tree_without(*isolated);
  want_struck(scene, seen);
  seen.healed = scene.now();
  scene.world.mesh()->heal();
}

// Everybody but `node`.
std::vector<std::string> others(Scene& scene, const DrillNode& node) {
  std::vector<std::string> names;
  for (const DrillNode& other : scene.world.nodes())
    if (&other != &node) names.push_back(other.name);
  return names;
}

void cut_off(Scene& scene, const DrillNode& node, FaultSeen& seen) {
  seen.at = scene.now();
  for (const std::string& other : others(scene, node)) scene.world.mesh()->set_between(node.name, other, Passage::hold);
  seen.service_from = scene.majority_without_one() ? seen.at : seen.at + apart_ms;
  heal(scene, seen, &node);
}

void cut_off_leader(Scene& scene, FaultSeen& seen) {
  const DrillNode& node = scene.leading();
  seen.what = "the leader, " + node.name + ", is cut off from all other nodes for 5 s";
  cut_off(scene, node, seen);
}

void cut_off_follower(Scene& scene, FaultSeen& seen) {
  const DrillNode& node = scene.following();
  seen.what = "a follower, " + node.name + ", is cut off from all other nodes for 5 s";
  cut_off(scene, node, seen);
}

void all_apart(Scene& scene, FaultSeen& seen) {
  seen.what = "all nodes are cut off from each other for 5 s";
  seen.at = scene.now();
  for (const DrillNode& node : scene.world.nodes())
    for (const std::string& other : others(scene, node)) scene.world.mesh()->set(node.name, other, Passage::hold);
  heal(scene, seen);
  seen.service_from = seen.healed;
}

// The leader's words do not get through; it hears everything.
void leader_unheard(Scene& scene, FaultSeen& seen) {
  const DrillNode& node = scene.leading();
  seen.what = "messages from the leader, " + node.name + ", are dropped for 5 s";
  seen.at = seen.service_from = scene.now();
  for (const std::string& other : others(scene, node)) scene.world.mesh()->set(node.name, other, Passage::hold);
  heal(scene, seen);
}

void leader_deaf(Scene& scene, FaultSeen& seen) {
  const DrillNode& node = scene.leading();
  seen.what = "messages to the leader, " + node.name + ", are dropped for 5 s";
  seen.at = seen.service_from = scene.now();
  for (const std::string& other : others(scene, node)) scene.world.mesh()->set(other, node.name, Passage::hold);
  heal(scene, seen);
}

void partial_mesh(Scene& scene, FaultSeen& seen) {
  const DrillNode& leader = scene.leading();
  const DrillNode& other = scene.following();
  seen.what = leader.name + " (leader) and " + other.name + " cannot reach each other for 5 s; the third node reaches both";
  seen.at = seen.service_from = scene.now();
  scene.world.mesh()->set_between(leader.name, other.name, Passage::hold);
  heal(scene, seen);
}

void slow_network(Scene& scene, FaultSeen& seen) {
  seen.what = "every message between nodes takes 60 ms for 5 s";
  seen.at = seen.service_from = scene.now();
  scene.world.mesh()->set_delay(60);
  heal(scene, seen);
}

void jittery_network(Scene& scene, FaultSeen& seen) {
  seen.what = "every message between nodes is delayed by a random 0 to 150 ms for 5 s";
  seen.at = seen.service_from = scene.now();
  scene.world.mesh()->set_delay(0, 150);
  heal(scene, seen);
}

// As after a router forgot its connections: one end starts anew while the other still believes in the old one.
void half_open(Scene& scene, FaultSeen& seen) {
  seen.what = "every connection between nodes is closed at one end only, three times in 5 s";
  seen.at = scene.now();
  for (int round = 0; round < 3; ++round) {
    scene.world.mesh()->halve_connections();
    scene.watch(1'600);
  }
  want_struck(scene, seen);
  seen.healed = seen.service_from = scene.now();
  scene.world.mesh()->heal();
}

void flaky_network(Scene& scene, FaultSeen& seen) {
  seen.what = "every connection between nodes is cut four times a second for 5 s";
  seen.at = scene.now();
  for (int round = 0; round < 20; ++round) {
    scene.world.mesh()->drop_connections();
    scene.watch(250);
  }
  want_struck(scene, seen);
  seen.healed = seen.service_from = scene.now();
  scene.world.mesh()->heal();
}

}  // namespace

void want_struck(Scene& scene, FaultSeen& seen) {
  if (!scene.world.mesh()->struck()) seen.missed = "the fault affected no traffic between the nodes";
}

void add_network_faults(std::vector<Fault>& all) {
  all.push_back({"leader-cut-off", "partition: the leader is isolated", 3, can_always, cut_off_leader});
  all.push_back({"follower-cut-off", "partition: one follower is isolated", 3, can_always, cut_off_follower});
  all.push_back({"all-apart", "partition: every node is isolated", 2, can_always, all_apart});
  all.push_back(
      {"leader-unheard", "one-way partition: messages from the leader are dropped", 3, can_always, leader_unheard});
  all.push_back({"leader-deaf", "one-way partition: messages to the leader are dropped", 3, can_always, leader_deaf});
  all.push_back(
      {"partial-mesh", "the leader and one follower cannot reach each other; the third node reaches both", 3, can_always,
       partial_mesh});
  all.push_back({"slow-network", "delay: every message between nodes takes 60 ms", 2, can_always, slow_network});
  all.push_back({"jittery-network", "jitter: messages on different connections overtake each other", 2, can_always,
                 jittery_network});
  all.push_back({"half-open", "connections are closed at one end only", 2, can_always, half_open});
  all.push_back({"packets-reordered", "packets on one connection are reordered or duplicated", 2,
                 cannot("TCP hides reordered and duplicate packets from a proxy. tests/actors/session covers this fault."),
                 never});
  all.push_back({"flaky-network", "loss: connections between nodes are cut repeatedly", 2, can_always, flaky_network});
}

}  // namespace tally::drill
