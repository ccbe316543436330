// A recording of the supervision tree during a drill, for the console to show. It is the nodes' own view, so no verdict uses it.
#pragma once

#include <filesystem>
#include <functional>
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

// Samples the tree until the returned thread is destroyed, and keeps the phases in `file` in the JSON encoding of the API.
std::jthread record_tree(std::vector<Target> nodes, std::string account, std::filesystem::path file, std::function<Ms()> now);

}  // namespace tally::drill
