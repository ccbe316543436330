// Two things at once, or the second while the first is being mended.
#include "app/drill/fault_lists.hpp"
#include "app/exit_code.hpp"

namespace tally::drill {
namespace {

// One of three is left: nothing may be acknowledged before one comes back.
void leader_killed_follower_frozen(Scene& scene, FaultSeen& seen) {
  DrillNode& leader = scene.leading();
  DrillNode& follower = scene.following();
  seen.what = "kill -9 of the leader, " + leader.name + ", while a follower, " + follower.name + ", is frozen";
  seen.node = leader.name;
  seen.silences = seen.takes_leader = true;
  freeze_node(follower, seen);
  scene.watch(300);
  seen.at = scene.now();
  kill_node(leader, seen);
  scene.watch(scene.pace.stopped_ms);
  seen.healed = seen.service_from = scene.now();
  wake_node(follower);
  scene.world.start_node(leader);
}

// The account is being taken down here and is not built there yet.
void killed_during_hand_over(Scene& scene, FaultSeen& seen) {
  DrillNode& leader = scene.leading();
  const DrillNode& next = scene.following();
  seen.what = "kill -9 of the leader, " + leader.name + ", while it transfers leadership to " + next.name;
  seen.takes_leader = true;
  std::optional<LineSocket> asked = LineSocket::connect(leader.data.socket());
  if (!asked) seen.missed = leader.name + " was unreachable for the leadership transfer";
  else asked->write_line("{\"op\":\"cluster_transfer\",\"to\":\"" + next.name + "\"}");
  scene.watch(20);
  kill_and_restart(scene, leader, seen);
}

// A failover while a failover is under way, and then the one that was cut off comes back with a tail of its own.
void successor_killed_behind_a_partition(Scene& scene, FaultSeen& seen) {
  DrillNode& first = scene.leading();
  seen.takes_leader = true;
  seen.at = scene.now();
  for (const DrillNode& other : scene.world.nodes())
    if (&other != &first) scene.world.mesh()->set_between(first.name, other.name, Passage::hold);
  std::string successor;
  if (!watch_until(scene, 10'000, [&] {
        const auto leader = scene.world.leader();
        if (leader && leader->node != first.name) successor = leader->node;
        return !successor.empty();
      }))
    throw CommandFailed(exit_failed, "the drill cannot kill the next leader: no new leader was elected within 10 s. Check the "
                        "nodes' logs.");
  DrillNode& second = scene.world.node(successor);
  kill_node(second, seen);
  seen.what = "the leader, " + first.name + ", is cut off, and its successor, " + second.name +
              ", is killed as soon as it is elected";
  scene.watch(1'500);
  want_struck(scene, seen);
  scene.world.mesh()->heal();   // the one that was cut off and the third: a majority
  seen.healed = seen.service_from = scene.now();
  scene.watch(2'000);
  scene.world.start_node(second);
}

}  // namespace

void add_double_faults(std::vector<Fault>& all) {
  all.push_back({"leader-killed-follower-frozen",
                 "the leader is killed while a follower is frozen; without a majority, nothing may be acknowledged", 3,
                 can_always, leader_killed_follower_frozen, true});
  all.push_back(
      {"killed-during-hand-over", "the leader is killed during a leadership transfer", 3, can_always, killed_during_hand_over,
       true});
  all.push_back({"successor-killed-behind-a-partition",
                 "the leader is cut off, its successor is killed, then the partition heals", 3,
                 can_always, successor_killed_behind_a_partition});
}

}  // namespace tally::drill
