// The cluster's health as this node sees it: its own replicas, merged with the reports of the peers in its address book.
#include "node/cluster/cluster_health.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "files/time_text.hpp"
#include "node/account/service_hooks.hpp"
#include "node/account/bundle/account_configuration.hpp"
#include "node/cluster/address_book.hpp"
#include "node/cluster/cluster_accounts.hpp"
#include "node/cluster/hosted_account.hpp"
#include "node/cluster/joining.hpp"
#include "node/cluster/leader_calls.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/cluster/node_versions.hpp"
#include "node/storage/served_time.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds peer_query_interval{100};
constexpr std::chrono::seconds peer_report_lifetime{3};  // one slow response does not change the status

// Returns the value for AccountHealth::age_ms: the time since the replica was known to be current, or -1 if unknown.
std::int64_t replica_age_ms(const std::optional<replication::ReplicaStatus>& replica) {
  if (replica && replica->lease) return 0;
  return replica && replica->current_ago ? *replica->current_ago / ns_per_ms : -1;
}

bool is_current_replica(const std::optional<replication::ReplicaStatus>& replica) {
  const std::int64_t age_ms = replica_age_ms(replica);
  return age_ms >= 0 && age_ms <= current_age_ms_max;
}

std::string missing_nodes_text(const NodeHealth& cluster) {
  std::string names;
  for (const ClusterNodeRow& node : cluster.nodes)
    if (node.is_lost()) names.append(names.empty() ? "" : ", ").append(node.name);
  if (names.empty()) return "The nodes are electing a leader.";
  return "Node " + cluster.node + " cannot reach " + names + ". A majority of the nodes must be running and connected.";
}

// Without this, a node that waits for the upgrade of the others would look like the survivor of a lost majority, whose remedy
// would start a second copy of the account.
void explain_other_versions(NodeHealth& health, const std::vector<ClusterMember>& members, const OtherVersions& versions) {
  std::string names;
  for (const ClusterMember& member : members) {
    const auto version = versions.find(member.id);
    if (member.gone || version == versions.end()) continue;
    const bool is_older = version->second == cluster::PeerVersion::older;
    health.problems.push_back(
        problem_of(Code::NODE_LOST,
                   fmt::format("Node {} runs {} version of Tallystick than node {}, so they do not connect.", member.name,
                               is_older ? "an older" : "a newer", health.node),
                   member.name, "Upgrade node " + (is_older ? member.name : health.node) + '.'));
    names.append(names.empty() ? "" : ", ").append(member.name);
  }
  if (names.empty()) return;
  for (AccountHealth& account : health.accounts) {
    if (!account.leader.empty() || account.current()) continue;
    account.leader_detail = fmt::format(
        "Node {} has no leader, because it runs another version than {}. The account trades if a majority runs one version.",
        health.node, names);
    account.hosted.problems = {problem_of(Code::NO_LEADER, account.leader_detail, "", "Upgrade the remaining nodes.")};
    account.hosted.problems.front().since = account.leader_lost_at;
  }
}

}  // namespace

void ClusterHealth::announce_console(std::string url) {
  const std::lock_guard lock(mutex_);
  console_ = std::move(url);
}

void ClusterHealth::set_tasks(std::vector<HealthProblem> tasks) {
  const std::lock_guard lock(mutex_);
  tasks_ = std::move(tasks);
}

NodeHealth ClusterHealth::own_report() const {
  NodeHealth health{book_.name(), book_.cluster()};
  service_.report(health);
  const bool witness = book_.own().duty == consensus::Duty::witness;
  for (const Symbol name : accounts_.names()) {
    AccountHealth& account = health.accounts.emplace_back();
    account.account = name.text();
    if (const auto hosted = accounts_.find(name)) hosted->configuration().report_to(health);
    const auto replica = journal_.replica(name);
    account.age_ms = replica_age_ms(replica);
    if (const auto hosted = accounts_.find(name); hosted && account.current() && replica->leader == book_.self()) {
      try {
        account.hosted = health_in(hosted->run("health", {})).accounts.at(0).hosted;
        account.leader = health.node;
      } catch (const TryAgain&) {
        account.leader_detail = "Node " + health.node + " is starting or stopping the account.";
      } catch (const Failure& failure) {
        account.leader_detail = failure.what();
      }
    }
    const char* role = !account.leader.empty() ? "leader" : witness ? "witness" : "standby";
    account.replicas.push_back({health.node, role, replica ? static_cast<std::int64_t>(replica->committed) : 0});
  }
  const std::lock_guard lock(mutex_);
  health.nodes.push_back({health.node, true, true, console_});
  health.tasks.insert(health.tasks.end(), tasks_.begin(), tasks_.end());
  return health;
}

std::map<std::string, ClusterHealth::PeerReport> ClusterHealth::peer_reports() {
  const std::lock_guard lock(peers_mutex_);
  if (Clock::now() - queried_ < peer_query_interval) return peers_;
  for (const auto& [peer, response] : calls_.ask_all({{"op", "health"}})) {
    try {
      throw_if_failed(response);
      peers_[book_.name_of(peer)] = {health_in(response), Clock::now()};
    } catch (const Failure& failure) {  // it is slow
      spdlog::debug("no health report from node {}: {}", book_.name_of(peer), failure.what());
    }
  }
  queried_ = Clock::now();
  return peers_;
}

NodeHealth ClusterHealth::report() {
  std::map<std::string, PeerReport> peers = peer_reports();
  NodeHealth health = own_report();
  const auto members = book_.members();
  const auto replicas = journal_.replicas();
  for (const ClusterMember& member : members) {
    if (member.id == book_.self()) continue;
    const auto peer = peers.find(member.name);
    const bool has_report = peer != peers.end(), reachable = !member.gone && calls_.reaches(member.id);
    if (!member.gone)
      health.nodes.push_back({member.name, false, reachable, has_report ? peer->second.health.nodes.at(0).console : "",
                              is_joining(member, replicas)});
    if (member.gone &&
        std::ranges::any_of(members, [&](const ClusterMember& other) { return !other.gone && other.name == member.name; }))
      continue;  // the report belongs to a new node with the same name
    if (has_report && (!reachable || Clock::now() - peer->second.received > peer_report_lifetime)) peers.erase(peer);
  }
  std::ranges::sort(health.nodes, {}, &ClusterNodeRow::name);
  const auto append = [](auto& rows, const auto& more) { rows.insert(rows.end(), more.begin(), more.end()); };
  for (const auto& [name, peer] : peers) {
    append(health.problems, peer.health.problems);
    append(health.processes, peer.health.processes);
    append(health.workers, peer.health.workers);
    append(health.deliveries, peer.health.deliveries);
    append(health.backups, peer.health.backups);
    append(health.tasks, peer.health.tasks);
  }
  for (AccountHealth& account : health.accounts) find_leader(account, health, peers);
  explain_other_versions(health, members, other_versions(transport_));
  return health;
}

void ClusterHealth::find_leader(AccountHealth& account, const NodeHealth& cluster,
                                const std::map<std::string, PeerReport>& peers) const {
  const Symbol name(account.account);
  const auto replica = journal_.replica(name);
  const std::string elected =
      is_current_replica(replica) && calls_.reaches(replica->leader) ? book_.name_of(replica->leader) : "";
  for (const ClusterNodeRow& node : cluster.nodes) {
    if (node.self) continue;
    const auto peer = peers.find(node.name);
    const AccountHealth* theirs = peer == peers.end() ? nullptr : peer->second.health.find(account.account);
    ReplicaHealth row = theirs ? theirs->replicas.at(0) : ReplicaHealth{node.name, node.name == elected ? "leader" : "unknown"};
    if (theirs && account.leader_detail.empty()) account.leader_detail = theirs->leader_detail;
    // Two reports of different ages can both claim the leadership during a transfer.
    if (row.role == "leader" && (!account.leader.empty() || (!elected.empty() && elected != node.name))) row.role = "standby";
    if (row.role == "leader") account.leader = node.name;
    if (row.role == "leader" && theirs) account.hosted = theirs->hosted;
    account.replicas.push_back(std::move(row));
  }
  if (!account.leader.empty()) return account.leader_detail.clear();
  if (account.leader_detail.empty()) account.leader_detail = missing_nodes_text(cluster);
  const std::lock_guard lock(mutex_);
  if (const auto outage = outages_.find(name); outage != outages_.end()) account.leader_lost_at = outage->second.began_at;
}

void ClusterHealth::watch() {
  for (const Symbol account : accounts_.names()) {
    const auto replica = journal_.replica(account);
    const bool has_leader = is_current_replica(replica) && replica->leader != consensus::nobody;
    const std::int64_t now = wall_clock().ns;
    std::unique_lock lock(mutex_);
    LeaderOutage& outage = outages_[account];
    if (!has_leader) {
      if (outage.began_at == 0) outage.began_at = now;
      continue;
    }
    const std::int64_t began_at = std::exchange(outage.began_at, 0);
    if (std::exchange(outage.had_leader, true) && began_at != 0 && (now - began_at) / ns_per_ms >= outage_alert_after_ms)
      outage.unrecorded = fmt::format("Node {} had no leader for {} s, from {}. The account has a leader again.", book_.name(),
                                      (now - began_at) / ns_per_s, iso_time(Time{began_at}));
    const std::string text = std::exchange(outage.unrecorded, "");
    lock.unlock();
    if (text.empty()) continue;
    try {
      leaders_.run_once(account, "outage_alert", {{"op", "outage_alert"}, {"node", book_.name()}, {"text", text}});
    } catch (const TryAgain&) {  // the new leader is still starting the account
      lock.lock();
      outage.unrecorded = text;
    }
  }
}

// An elected node may fail to start the account, so only its response counts.
void ClusterHealth::note_served_accounts(const DataDirectory& data) {
  for (const Symbol account : accounts_.names()) {
    const auto replica = journal_.replica(account);
    const Time now = wall_clock();
    if (!is_current_replica(replica) || replica->leader == book_.self()) continue;
    if (std::abs(now - served_at_[account]) < served_time_interval_ns) continue;
    try {
      throw_if_failed(leaders_.run_once(account, "ping", {{"op", "ping"}}));
      write_served_time(data, account, served_at_[account] = now);
    } catch (const Failure& failure) {
      spdlog::debug("no node runs account {}: {}", account.text(), failure.what());
    }
  }
}

}  // namespace tally
