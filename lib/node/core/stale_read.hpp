// An account whose journal, as a cluster node has it, may lack entries that other nodes have committed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace tally {

struct StaleRead {
  std::string account;
  std::optional<std::int64_t> as_of_ns;  // wall-clock time up to which the node has everything; none if it has no entry
  bool node_running = false;
};

}  // namespace tally
