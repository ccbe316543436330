// Which node, and which of its accounts, a command is about, as the command line said.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/core/stale_read.hpp"

namespace tally {

struct Where {
  std::optional<std::filesystem::path> data;
  std::optional<std::filesystem::path> profile;
  std::optional<std::string> account = {};   // may be left out where the node has one only
  // Called each time a cluster node's journal is opened for reading. The list is empty if the node is up to date.
  std::function<void(const std::vector<StaleRead>&)> on_stale = {};
};

}  // namespace tally
