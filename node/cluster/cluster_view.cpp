// The cluster's status and metrics, as this node sees them. In the JSON, `gone` marks a removed node, `duty` is its Raft role,
// and `spreads` means that it takes part in leadership rebalancing. `other_version` is "older" or "newer" if the handshake with
// the node fails for that reason.
#include "node/cluster/cluster_view.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <set>

#include "files/time_text.hpp"
#include "messages/formats.hpp"
#include "messages/hex.hpp"
#include "node/cluster/account_directory.hpp"
#include "node/cluster/address_book.hpp"
#include "node/cluster/certificate_watch.hpp"
#include "node/cluster/cluster_accounts.hpp"
#include "node/cluster/cluster_metrics.hpp"
#include "node/cluster/fitness.hpp"
#include "node/cluster/hosted_account.hpp"
#include "node/cluster/joining.hpp"
#include "node/cluster/peer_clocks.hpp"
#include "node/cluster/peer_links.hpp"

namespace tally {
namespace {

namespace json = boost::json;

std::string leader_name(const replication::ReplicaStatus& replica, const AddressBook& book) {
  return replica.leader == consensus::nobody ? "" : book.name_of(replica.leader);
}

json::object node_json(const ClusterMember& member, bool self, const std::vector<cluster::PeerStatus>& peers) {
  json::object row{{"name", member.name},
                   {"id", id_text(member.id)},
                   {"address", member.address},
                   {"duty", text_of(member.duty)},
                   {"gone", member.gone},
                   {"spreads", member.spreads},
                   {"self", self},
                   {"reachable", self}};
  for (const cluster::PeerStatus& peer : peers) {
    if (peer.id != member.id) continue;
    row["reachable"] = peer.reachable;
    row["heard_ago_ms"] = peer.heard_ago / 1'000'000;
    row["round_trip_us"] = peer.round_trip / 1'000;
    row["waiting_bytes"] = peer.waiting_bytes;
    row["frames_sent"] = peer.counters.frames_sent;  // both counters cover only the current session
    row["packets_sent"] = peer.counters.packets_sent;
    row["heartbeats_missed"] = peer.pulses_missed;
    row["changes"] = peer.changes;
    row["trouble"] = peer.trouble;
    if (peer.version != cluster::PeerVersion::same)
      row["other_version"] = peer.version == cluster::PeerVersion::older ? "older" : "newer";
  }
  return row;
}

json::object group_json(const replication::ReplicaStatus& replica, const HostedAccount* account, const AddressBook& book) {
  json::array members;
  for (const replication::MemberStatus& member : replica.members)
    members.push_back(json::object{{"id", id_text(member.id)},
                                   {"name", book.name_of(member.id)},
                                   {"duty", text_of(member.duty)},
                                   {"match", member.match},
                                   {"suspect", member.suspect}});
  return {{"shard", replica.shard.text()},
          {"role", text_of(replica.role)},
          {"term", replica.term},
          {"leader", leader_name(replica, book)},
          {"commit", replica.committed},
          {"end", replica.end},
          {"lease", replica.lease},
          {"suspect", replica.suspect},
          {"fetching", replica.fetching},
          {"current_ago_ms", replica.current_ago ? json::value(*replica.current_ago / ns_per_ms) : nullptr},
          {"hosted", account && account->hosts()},
          {"parked", account ? account->parked() : ""},
          {"chain", to_hex(replica.chain)},
          {"chained", replica.chained},
          {"members", std::move(members)}};
}

// A follower that can reach its leader needs no link to the other nodes.
bool lacks_majority(const replication::ReplicaStatus& replica, consensus::NodeId self,
                    const std::vector<cluster::PeerStatus>& peers) {
  const auto reaches = [&](consensus::NodeId node) {
    return std::ranges::any_of(peers, [&](const cluster::PeerStatus& peer) { return peer.id == node && peer.reachable; });
  };
  std::size_t voters = 0, present = 0;
  for (const replication::MemberStatus& member : replica.members) {
    if (member.duty == consensus::Duty::learner) continue;
    ++voters;
    if (member.id == self || reaches(member.id)) ++present;
  }
  return voters > 0 && present <= voters / 2 && !reaches(replica.leader);
}

json::array certificates_json(const std::vector<CertificateExpiry>& expiries, const std::string& node) {
  json::array rows;
  for (const CertificateExpiry& expiry : expiries)
    rows.push_back(json::object{{"kind", expiry.kind()},
                                {"not_after", iso_time(expiry.not_after)},
                                {"days_left", expiry.days_left},
                                {"warning", expiry.warning(node)}});
  return rows;
}

}  // namespace

json::object ClusterView::status() const {
  json::array nodes, groups;
  const auto peers = transport.peers();
  const auto replicas = journal.replicas();
  for (const ClusterMember& member : book.members()) {
    json::object row = node_json(member, member.id == book.self(), peers);
    row["joining"] = is_joining(member, replicas);
    nodes.push_back(std::move(row));
  }
  bool majority_lost = false;
  for (const replication::ReplicaStatus& replica : replicas) {
    groups.push_back(group_json(replica, accounts.find(replica.shard).get(), book));
    majority_lost = majority_lost || lacks_majority(replica, book.self(), peers);
  }
  json::array expiries = certificates ? certificates_json(certificates->expiries(clocks.now()), book.name()) : json::array();
  const std::uint16_t format = directory.format() == 0 ? newest_format : directory.format();
  return {{"cluster", book.cluster()},
          {"name", book.name()},
          {"unfit", fitness.unfit()},
          {"format", format},
          {"certified", book.certified()},
          {"nodes", std::move(nodes)},
          {"groups", std::move(groups)},
          {"clock_ahead_ms", clocks.ahead_ms()},
          {"certificates", std::move(expiries)},
          {"majority_lost", majority_lost}};
}

json::object ClusterView::leaders() const {
  json::array rows;
  for (const Symbol account : accounts.names()) {
    const auto replica = journal.replica(account);
    rows.push_back(json::object{{"account", account.text()},
                                {"leader", replica ? leader_name(*replica, book) : ""},
                                {"committed", replica ? replica->committed : 0}});
  }
  return {{"accounts", std::move(rows)}};
}

std::vector<MetricFamilyOf> ClusterView::metrics() const {
  ClusterFigures figures;
  figures.shards = journal.replicas();
  figures.hosted = accounts.hosted();
  figures.accepts_commands = journal.accepts_commands();
  figures.clock_ahead_ms = clocks.ahead_ms();
  if (certificates) figures.certificates = certificates->expiries(clocks.now());
  figures.links = links.seen();
  figures.link_intervals = links.intervals();
  for (const ClusterMember& member : book.members())
    if (!member.gone) figures.names[member.id] = member.name;
  return cluster_metrics(figures);
}

}  // namespace tally
