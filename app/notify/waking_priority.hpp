// The priority with which a critical alert wakes a phone. apprise takes a priority only from a service's URL, so the URLs are
// changed for that one delivery. The stored set-up stays as it is, and a priority is never lowered.
#pragma once

#include <string>
#include <vector>

#include "persistence/open_file.hpp"

namespace tally {

// For a webhook, which may be a topic of ntfy. Other receivers ignore it.
inline constexpr const char* waking_header = "X-Priority: 5";

struct WakingCommand {
  std::vector<std::string> words;
  OpenFile configuration{};  // in memory, because it has secrets. The command must get it as PipedOptions::passed_file
};

// Returns any command other than apprise unchanged.
WakingCommand waking_command(std::vector<std::string> words);

}  // namespace tally
