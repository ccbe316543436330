// Who may take part: certificates of another authority, and certificates that are over.
#include <ctime>

#include "node/cluster/certificates/authority.hpp"
#include "app/drill/fault_lists.hpp"
#include "persistence/replication/identity.hpp"

namespace tally::drill {
namespace {

namespace fs = std::filesystem;

constexpr int left_alone_ms = 4'000;

// The node starts again with what `spoil` made of its certificate, must be heard by nobody for a while, and then gets its own
// back.
void start_with_another(Scene& scene, FaultSeen& seen, DrillNode& node, const std::function<void(const fs::path& to)>& spoil) {
  const fs::path own = scene.world.certificates(node);
  const fs::path kept = own.string() + ".kept";
  seen.node = node.name;
  seen.at = scene.now();
  node.process->stop(10'000);
  fs::rename(own, kept);
  spoil(own);
  scene.world.start_node(node);
  bool heard = false;
  for (const Ms until = scene.now() + left_alone_ms; scene.now() < until; scene.watch(200))
    heard |= scene.world.sight_of(scene.leading()).value_or(ShardSight{}).reachable == scene.world.nodes().size();
  const auto note = [&seen](std::string why) {  // the first that goes wrong is the one to look at
    if (seen.unmet.empty()) seen.unmet = std::move(why);
  };
  if (heard) note(node.name + " was accepted despite its invalid certificate");
  std::string said = log_of(scene, node);
  for (const DrillNode& other : scene.world.nodes()) said += log_of(scene, other);
  if (said.find("no TLS with") == std::string::npos && said.find("ertificate") == std::string::npos)
    note("no node logged a rejected certificate");
  seen.what += node.process->running() ? "; no peer accepted it" : "; it did not start (" + node.process->ended() + ")";
  node.process->stop(10'000);
  fs::remove_all(own);
  fs::rename(kept, own);
  scene.world.start_node(node);
  seen.healed = scene.now();
  seen.service_from = scene.majority_without_one() ? seen.at : seen.healed;
  if (!watch_until(scene, 10'000, [&] {
        return scene.world.sight_of(scene.leading()).value_or(ShardSight{}).reachable == scene.world.nodes().size();
      }))
    note(node.name + " did not reconnect after its own certificate was restored");
}

void other_authority(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.following();
  seen.what = node.name + " presents a certificate from another authority for 4 s";
  start_with_another(scene, seen, node, [&](const fs::path& to) {
    const fs::path strangers = scene.world.directory() / "other-authority";
    create_authority(strangers, "drill", valid_for(2));
    issue_certificate(strangers, replication::node_identity(node.data.journal()), to, valid_for(1));
    // It believes in the others; they do not believe in it.
    fs::copy_file(scene.world.authority() / cluster::authority_file, to / cluster::authority_file,
                  fs::copy_options::overwrite_existing);
  });
}

void somebody_elses(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.following();
  seen.what = node.name + " presents another node's valid certificate for 4 s";
  start_with_another(scene, seen, node, [&](const fs::path& to) {
    issue_certificate(scene.world.authority(), replication::fresh_number(), to, valid_for(1));
  });
}

void expired(Scene& scene, FaultSeen& seen) {
  DrillNode& node = scene.following();
  seen.what = node.name + " presents an expired certificate for 4 s";
  start_with_another(scene, seen, node, [&](const fs::path& to) {
    const std::int64_t now_s = std::time(nullptr);
    issue_certificate(scene.world.authority(), replication::node_identity(node.data.journal()), to, {now_s - 3'000, now_s - 60});
  });
}

}  // namespace

void add_certificate_faults(std::vector<Fault>& all) {
  all.push_back(
      {"certificate-of-strangers", "a node presents a certificate from another authority", 3, can_always, other_authority});
  all.push_back(
      {"certificate-of-another", "a node presents another node's valid certificate", 3, can_always, somebody_elses});
  all.push_back({"certificate-expired", "a node presents an expired certificate", 3, can_always, expired});
}

}  // namespace tally::drill
