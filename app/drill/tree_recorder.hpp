// A recording of the supervision tree during a drill, for the console to show. It is the nodes' own view, so no verdict uses it.
//
// It samples the tree every 100 ms, and keeps 100 phases.
#pragma once

#include <filesystem>
#include <functional>
#include <mutex>
#include <thread>

#include "app/drill/load.hpp"
#include "node/views/supervision_tree.hpp"

namespace tally::drill {

// A period in which the leader, the reachable nodes and the failures of actors stayed the same.
struct TreePhase {
  Ms at = 0;  // its start, on the drill's clock
  std::string summary{};
  std::vector<SupervisionRow> rows{};  // the last sample; empty if no node responded
};
BOOST_DESCRIBE_STRUCT(TreePhase, (), (at, summary, rows))

inline constexpr std::size_t tree_phases_max = 100;

// Updates the last phase, or starts a new one and returns true. Only the newest `tree_phases_max` phases are kept.
bool add_tree_sample(std::vector<TreePhase>& phases, Ms at, std::vector<SupervisionRow> rows);

// The node on which the actors run. Empty if there is no leader, or if its actors did not respond.
std::string host_of_actors(const std::vector<SupervisionRow>& rows);

// Samples the tree until it is destroyed, and keeps the phases in `file` in the JSON encoding of the API.
class TreeRecorder {
 public:
  TreeRecorder(std::vector<Target> nodes, std::string account, std::filesystem::path file, std::function<Ms()> now);

  // Whether the newest sample was started after `since`, and has the actors on a node other than `absent`. Thread-safe.
  bool shows_actors(Ms since, const std::string& absent) const;

 private:
  void record(const std::stop_token& stop);

  std::vector<Target> nodes_;
  const std::string account_;
  const std::filesystem::path file_;
  const std::function<Ms()> now_;
  mutable std::mutex mutex_;  // guards the next two
  Ms sampled_at_ = 0;
  std::string host_;
  std::jthread thread_;
};

}  // namespace tally::drill
