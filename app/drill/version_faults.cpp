// Programs of two versions in one cluster, in the order of a rolling upgrade, and back.
#include <algorithm>
#include <fstream>
#include <iterator>

#include "app/drill/fault_lists.hpp"

namespace tally::drill {
namespace {

bool same_content(const std::filesystem::path& one, const std::filesystem::path& other) {
  if (std::filesystem::equivalent(one, other)) return true;
  if (std::filesystem::file_size(one) != std::filesystem::file_size(other)) return false;
  std::ifstream left(one, std::ios::binary), right(other, std::ios::binary);
  return std::equal(std::istreambuf_iterator<char>(left), {}, std::istreambuf_iterator<char>(right));
}

std::string old_tallyd_missing(const Means& means) {
  if (means.old_tallyd.empty()) return "requires an older tallyd (pass --old-tallyd PATH)";
  const std::string old = means.old_tallyd.string();
  if (!std::filesystem::exists(old)) return "cannot find " + old;
  return same_content(old, program_directory() / "tallyd") ? old + " is the same version as this program" : "";
}

void restart_with(Scene& scene, DrillNode& node, const std::filesystem::path& program, FaultSeen& seen) {
  node.process->stop(10'000);
  scene.world.start_node(node, {program.string()});
  if (!watch_until(scene, 15'000, [&] { return scene.world.leader().has_value() && scene.world.sight_of(node).has_value(); }))
    seen.unmet = node.name + " did not rejoin with " + program.string() + ' ' + node.process->ended();
  scene.watch(1'000);
}

void mix_versions(Scene& scene, FaultSeen& seen) {
  seen.what = "a follower and then the leader are downgraded, then both are upgraded again";
  const std::filesystem::path present = scene.world.programs() / "tallyd";
  DrillNode& follower = scene.following();
  seen.at = seen.service_from = scene.now();
  restart_with(scene, follower, scene.means.old_tallyd, seen);
  DrillNode& leader = scene.leading();
  restart_with(scene, leader, scene.means.old_tallyd, seen);
  restart_with(scene, leader, present, seen);
  restart_with(scene, follower, present, seen);
  seen.healed = scene.now();
}

}  // namespace

void add_version_faults(std::vector<Fault>& all) {
  all.push_back({"mixed-versions", "the cluster runs two versions at the same time", 3, old_tallyd_missing, mix_versions});
}

}  // namespace tally::drill
