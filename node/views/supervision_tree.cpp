// Builds the rows of `tally tree`: cluster, nodes, processes, accounts, supervisors and actors, each with its health.
#include "node/views/supervision_tree.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <map>

namespace tally {
namespace {

// A supervisor shows the worst state of its actors.
std::string supervisor_state(const std::vector<SupervisionRow>& actors) {
  for (const char* state : {"stopped", "silent", "failing", "restarting", "at rest"})
    if (std::ranges::find(actors, state, &SupervisionRow::state) != actors.end()) return state;
  return "running";
}

void add_to_ancestors(std::vector<SupervisionRow>& tree, std::string parent, const SupervisionRow& child) {
  for (auto row = tree.rbegin(); row != tree.rend() && !parent.empty(); ++row) {
    if (row->id != parent) continue;
    row->restarts += child.restarts;
    row->mailbox += child.mailbox;
    parent = row->parent;
  }
}

std::string child_id(const std::string& parent, const std::string& name) { return parent.empty() ? name : parent + '/' + name; }

// A strategy's worker keeps running while its program is down, but its row must not look healthy.
std::string shown_worker_state(const NodeHealth& health, const WorkerHealth& worker) {
  const AccountHealth* const account = worker.state == "running" ? health.find(worker.account) : nullptr;
  const auto is_paused = [&](const StrategyHealth& one) {
    return one.state == "paused" && worker.name == "strategy/" + one.strategy;
  };
  return account && std::ranges::any_of(account->hosted.strategies, is_paused) ? "paused" : worker.state;
}

// `process` is empty for tallyd itself.
std::vector<SupervisionRow> worker_rows(const NodeHealth& health, const std::string& node, const std::string& process,
                                        const std::string& account, const std::string& parent) {
  std::vector<SupervisionRow> rows;
  for (const WorkerHealth& worker : health.workers)
    if (worker.node == node && worker.process == process && (worker.account.empty() || worker.account == account))
      rows.push_back({child_id(parent, worker.name), parent, "worker", worker.name, shown_worker_state(health, worker), "",
                      worker.restarts, worker.mailbox});
  std::ranges::sort(rows, {}, &SupervisionRow::name);
  return rows;
}

void add_with_workers(std::vector<SupervisionRow>& tree, const SupervisionRow& parent, std::vector<SupervisionRow> rows) {
  rows.insert(rows.begin(), parent);
  for (const SupervisionRow& row : rows) {
    add_to_ancestors(tree, row.parent, row);
    tree.push_back(row);
  }
}

}  // namespace

std::vector<TreeRow> tree_rows_in(const boost::json::object& response) {
  std::vector<TreeRow> rows;
  for (const boost::json::value& row : response.at("rows").as_array())
    rows.push_back({std::string(row.at("path").as_string()), std::string(row.at("state").as_string()),
                    row.at("restarts").to_number<std::uint64_t>(), row.at("stream_version").to_number<std::uint64_t>(),
                    row.at("mailbox").to_number<std::uint64_t>(), row.at("last_input").to_number<Offset>()});
  return rows;
}

std::string entity_name_of(const TreeRow& row, std::string_view shard) {
  const std::string marker = '/' + std::string(shard) + '/';
  const std::size_t at = row.path.find(marker);
  return at == std::string::npos ? "" : row.path.substr(at + marker.size());
}

void add_shard_to_tree(std::vector<SupervisionRow>& tree, const std::string& parent, SupervisionRow shard,
                       const std::vector<TreeRow>& actors) {
  shard.parent = parent;
  shard.id = child_id(parent, shard.name);
  std::map<std::string, std::vector<SupervisionRow>> by_kind;
  for (const TreeRow& row : actors) {
    const std::string entity = entity_name_of(row, shard.name);
    shard.restarts += row.restarts;
    shard.mailbox += row.mailbox;
    if (entity.empty()) {
      shard.version = row.stream_version;
      shard.last_input = row.last_input;
      continue;
    }
    const std::string kind = entity.substr(0, entity.find('/'));
    by_kind[kind].push_back({child_id(shard.id, entity), child_id(shard.id, kind), "actor", entity.substr(kind.size() + 1),
                             row.state, entity, row.restarts, row.mailbox, row.stream_version, row.last_input});
  }
  add_to_ancestors(tree, parent, shard);
  tree.push_back(shard);
  for (auto& [kind, rows] : by_kind) {
    SupervisionRow supervisor{child_id(shard.id, kind), shard.id, "supervisor", kind, supervisor_state(rows)};
    for (const SupervisionRow& row : rows) {
      supervisor.restarts += row.restarts;
      supervisor.mailbox += row.mailbox;
    }
    tree.push_back(std::move(supervisor));
    std::ranges::sort(rows, {}, &SupervisionRow::name);
    tree.insert(tree.end(), rows.begin(), rows.end());
  }
}

std::vector<SupervisionRow> supervision_tree(const NodeHealth& health, const std::string& account,
                                             const std::vector<TreeRow>& actors) {
  static const AccountHealth unknown;
  const AccountHealth* found = health.find(account);
  const AccountHealth& status = found ? *found : unknown;
  const std::string root = health.cluster.empty() ? "standalone" : health.cluster;
  const bool complete = std::ranges::none_of(health.nodes, &ClusterNodeRow::is_lost);
  std::vector<SupervisionRow> tree{{root, "", "cluster", root,
                                    status.leader.empty() ? "no leader"
                                    : complete            ? "ok"
                                                          : "degraded"}};
  std::int64_t newest = 0;
  for (const ReplicaHealth& replica : status.replicas) newest = std::max(newest, replica.committed);
  for (const ClusterNodeRow& node : health.nodes) {
    const std::string id = child_id(root, node.name);
    tree.push_back({id, root, "node", node.name, node.reachable ? "up" : node.joining ? "joining" : "unreachable"});
    for (const ProcessHealth& process : health.processes) {
      if (process.node != node.name || (!process.account.empty() && process.account != account)) continue;
      const SupervisionRow row{
          child_id(id, "process:" + process.name), id, "process", process.name, process.state, "", process.restarts};
      add_with_workers(tree, row, worker_rows(health, node.name, process.name, account, row.id));
    }
    const std::string group = child_id(id, "supervisor:workers");
    if (const auto rows = worker_rows(health, node.name, "", account, group); !rows.empty())
      add_with_workers(tree, {group, id, "supervisor", "workers", supervisor_state(rows)}, rows);
    const auto replica = std::ranges::find(status.replicas, node.name, &ReplicaHealth::node);
    if (replica == status.replicas.end()) continue;
    SupervisionRow shard{"", "", "account", account, replica->role};
    shard.version = static_cast<std::uint64_t>(replica->committed);
    if (replica->role == "standby" || replica->role == "witness")
      shard.lag = static_cast<std::uint64_t>(newest - replica->committed);
    add_shard_to_tree(tree, id, std::move(shard), replica->role == "leader" ? actors : std::vector<TreeRow>());
  }
  return tree;
}

}  // namespace tally
