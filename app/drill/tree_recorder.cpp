// Samples the supervision tree during a fault-injection drill, for the console to show. Consecutive samples with the same summary
// form one phase.
#include "app/drill/tree_recorder.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/gateway/wire/api_json.hpp"
#include "node/core/control/control_client.hpp"
#include "persistence/atomic_file.hpp"

namespace tally::drill {
namespace {

constexpr std::chrono::milliseconds tree_sample_interval{100};
constexpr Ms tree_write_interval_ms = 1'000;
constexpr int tree_timeout_s = 1;

std::string tree_summary(const std::vector<SupervisionRow>& rows) {
  if (rows.empty()) return "No node responds";
  const bool has_actors = !host_of_actors(rows).empty();
  std::string node, leader = "No leader", failures;
  for (const SupervisionRow& row : rows) {
    if (row.level == "node") node = row.name;
    if (row.state == "leader") leader = has_actors ? "The actors run on " + node : "No actor responds on " + node;
    if (row.level == "node" && row.state == "unreachable") failures += ", " + node + " is unreachable";
    if (row.level != "actor") continue;
    if (row.state == "stopped")
      failures += ", " + row.entity + " has stopped";
    else if (row.restarts > 0)
      failures += ", " + row.entity + " was restarted";
  }
  return leader + failures;
}

struct TreeSample {
  std::vector<SupervisionRow> rows{};
  std::size_t reachable = 0;
};

std::optional<boost::json::object> response_of_node(const Target& node, const boost::json::object& request) {
  try {
    auto client = ControlClient::connect(node.socket, tree_timeout_s);
    return client ? std::optional(client->ask(request)) : std::nullopt;
  } catch (const std::exception&) {
    return std::nullopt;  // the drill kills and freezes nodes
  }
}

TreeSample tree_seen_by(const Target& node, const std::string& account) {
  const auto status = response_of_node(node, {{"op", "health"}});
  if (!status) return {};
  const NodeHealth health = health_in(*status);
  const auto actors = response_of_node(node, {{"op", "tree"}, {"shard", account}, {"wait_for_leader", false}});
  return {supervision_tree(health, account, actors ? tree_rows_in(*actors) : std::vector<TreeRow>()),
          static_cast<std::size_t>(std::ranges::count_if(health.nodes, &ClusterNodeRow::reachable))};
}

// Prefers the view of a majority. The node that has it moves to the front, so that a frozen node delays only one sample.
std::vector<SupervisionRow> sample_tree(std::vector<Target>& nodes, const std::string& account) {
  TreeSample best;
  for (std::size_t tried = 0; tried < nodes.size(); ++tried) {
    TreeSample sample = tree_seen_by(nodes.front(), account);
    if (sample.reachable > best.reachable) best = std::move(sample);
    if (2 * best.reachable > nodes.size()) break;
    std::ranges::rotate(nodes, nodes.begin() + 1);
  }
  return std::move(best.rows);
}

}  // namespace

bool add_tree_sample(std::vector<TreePhase>& phases, Ms at, std::vector<SupervisionRow> rows) {
  std::string summary = tree_summary(rows);
  const bool changed = phases.empty() || phases.back().summary != summary;
  if (changed) phases.push_back({at, std::move(summary)});
  if (phases.size() > tree_phases_max) phases.erase(phases.begin());
  phases.back().rows = std::move(rows);
  return changed;
}

std::string host_of_actors(const std::vector<SupervisionRow>& rows) {
  std::string node;
  for (const SupervisionRow& row : rows) {
    if (row.level == "node") node = row.name;
    if (row.level == "actor") return node;
  }
  return {};
}

TreeRecorder::TreeRecorder(std::vector<Target> nodes, std::string account, std::filesystem::path file, std::function<Ms()> now)
    : nodes_(std::move(nodes)),
      account_(std::move(account)),
      file_(std::move(file)),
      now_(std::move(now)),
      thread_([this](const std::stop_token& stop) { record(stop); }) {}

bool TreeRecorder::shows_actors(Ms since, const std::string& absent) const {
  const std::lock_guard lock(mutex_);
  return sampled_at_ > since && !host_.empty() && host_ != absent;
}

void TreeRecorder::record(const std::stop_token& stop) {
  std::vector<TreePhase> phases;
  try {
    for (Ms written_at = 0; !stop.stop_requested(); std::this_thread::sleep_for(tree_sample_interval)) {
      const Ms started_at = now_();
      std::vector<SupervisionRow> rows = sample_tree(nodes_, account_);
      const Ms at = now_();
      if (add_tree_sample(phases, at, std::move(rows)) || at - written_at >= tree_write_interval_ms) {
        write_file_atomically(file_, boost::json::serialize(api::json_of(phases)));
        written_at = at;
      }
      const std::lock_guard lock(mutex_);
      sampled_at_ = started_at;
      host_ = host_of_actors(phases.back().rows);
    }
  } catch (const std::exception& error) {
    std::cerr << "The drill continues without recording the supervision tree: " << error.what() << '\n';
  }
}

}  // namespace tally::drill
