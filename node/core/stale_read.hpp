// A warning that this node's copy of an account's journal may lack entries that other nodes have committed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace tally {

struct StaleRead {
  std::string account;
  std::optional<std::int64_t> as_of_ns;  // wall-clock time up to which the copy is complete; unset if it is empty
  bool node_running = false;
};

}  // namespace tally
