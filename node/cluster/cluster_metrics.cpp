#include "node/cluster/cluster_metrics.hpp"

#include <algorithm>

namespace tally {
namespace {

using Kind = MetricFamilyOf::Kind;
using consensus::Role;

std::vector<MetricFamilyOf> of_links(const ClusterFigures& figures) {
  std::vector<MetricFamilyOf> all{
      {"tally_link_up", "1 if the peer is reachable", Kind::gauge, {}},
      {"tally_link_round_trip_seconds", "Round-trip time of the latest heartbeat", Kind::gauge, {}},
      {"tally_link_heartbeats_missed_total", "Heartbeats that were due but not received", Kind::counter, {}},
      {"tally_link_waiting_bytes", "Bytes queued for the peer or not yet acknowledged", Kind::gauge, {}},
      {"tally_link_changes_total", "Times the peer became reachable or unreachable", Kind::counter, {}},
      {"tally_link_dropped_frames_total", "Frames dropped", Kind::counter, {}},
      {"tally_link_round_trip_quantile_seconds", "Heartbeat round-trip time over the last full minute", Kind::gauge, {}}};
  for (const LinkSeen& link : figures.links) {
    const auto put = [&](std::size_t at, double value) { all[at].samples.push_back({{{"peer", link.peer}}, value}); };
    put(0, link.up ? 1 : 0);
    if (link.up && link.round_trip_ns > 0) put(1, static_cast<double>(link.round_trip_ns) / 1e9);
    put(2, static_cast<double>(link.heartbeats_missed));
    put(3, static_cast<double>(link.waiting_bytes));
    put(4, static_cast<double>(link.changes));
    put(5, static_cast<double>(link.frames_dropped));
    const auto interval = figures.link_intervals.find(link.peer);
    if (interval == figures.link_intervals.end()) continue;
    const LinkReported& last = interval->second;
    for (const auto& [quantile, us] : {std::pair("0.5", last.round_trip_p50_us), std::pair("0.99", last.round_trip_p99_us)})
      if (us) all[6].samples.push_back({{{"peer", link.peer}, {"quantile", quantile}}, static_cast<double>(*us) / 1e6});
  }
  return all;
}

std::vector<MetricFamilyOf> of_shards(const ClusterFigures& figures) {
  std::vector<MetricFamilyOf> all{
      {"tally_shard_role", "1 for this node's current Raft role", Kind::gauge, {}},
      {"tally_shard_has_leader", "1 if this node knows the shard's leader", Kind::gauge, {}},
      {"tally_shard_hosted", "1 if the account runs on this node", Kind::gauge, {}},
      {"tally_shard_term", "Current Raft term on this node", Kind::gauge, {}},
      {"tally_shard_committed_entries", "Commit index known to this node", Kind::gauge, {}},
      {"tally_commit_lag_entries", "Entries sequenced on this node but not yet committed", Kind::gauge, {}},
      {"tally_shard_follower_lag_entries", "Committed entries that a member lacks, as seen by the leader", Kind::gauge, {}}};
  for (const replication::ReplicaStatus& shard : figures.shards) {
    const std::string name(shard.shard.text());
    const auto put = [&](std::size_t at, double value) { all[at].samples.push_back({{{"shard", name}}, value}); };
    for (const Role role : {Role::follower, Role::candidate, Role::leader, Role::relay, Role::stopped})
      all[0].samples.push_back({{{"shard", name}, {"role", text_of(role)}}, role == shard.role ? 1.0 : 0.0});
    put(1, shard.leader == consensus::nobody ? 0 : 1);
    put(2, std::find(figures.hosted.begin(), figures.hosted.end(), shard.shard) == figures.hosted.end() ? 0 : 1);
    put(3, static_cast<double>(shard.term));
    put(4, static_cast<double>(shard.committed));
    put(5, static_cast<double>(shard.end - std::min(shard.end, shard.committed)));
    if (shard.role != Role::leader) continue;
    for (const replication::MemberStatus& member : shard.members) {
      const auto known = figures.names.find(member.id);
      if (known == figures.names.end()) continue;
      all[6].samples.push_back({{{"shard", name}, {"member", known->second}},
                                static_cast<double>(shard.committed - std::min(shard.committed, member.match))});
    }
  }
  return all;
}

}  // namespace

const char* text_of(Role role) {
  switch (role) {
    case Role::follower: return "follower";
    case Role::candidate: return "candidate";
    case Role::leader: return "leader";
    case Role::relay: return "relay";
    case Role::stopped: return "stopped";
  }
  return "?";
}

std::vector<MetricFamilyOf> cluster_metrics(const ClusterFigures& figures) {
  std::vector<MetricFamilyOf> all = of_links(figures);
  for (MetricFamilyOf& family : of_shards(figures)) all.push_back(std::move(family));
  all.push_back({"tally_clock_ahead_seconds",
                 "Offset of this node's clock from the median of all nodes' clocks",
                 Kind::gauge,
                 {{{}, static_cast<double>(figures.clock_ahead_ms) / 1e3}}});
  all.push_back({"tally_accepts_commands",
                 "0 if free disk space is below the reserve",
                 Kind::gauge,
                 {{{}, figures.accepts_commands ? 1.0 : 0.0}}});
  all.push_back({"tally_certificate_expiry_timestamp_seconds", "Unix time at which the certificate expires", Kind::gauge, {}});
  for (const CertificateExpiry& expiry : figures.certificates)
    all.back().samples.push_back({{{"certificate", expiry.kind()}}, static_cast<double>(expiry.not_after.ns) / 1e9});
  return all;
}

}  // namespace tally
