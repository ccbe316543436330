// The profile's `service` section: the child processes that tallyd runs for an account. Relative paths start at the node's data
// directory.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace tally {

struct ServiceSettings {
  std::string broker_file{};
  bool simulated_broker = false;                    // `broker: simulated`, which needs no file
  std::string synthetic_bars{};                     // the interval of that broker's own prices; empty: a feed supplies them
  std::map<std::string, std::string> feed_files{};  // the recorders' configuration files, by the name of the profile's feed
  bool console = false;
  std::string notifier_file{};
  std::uint64_t bars_max_mb = 0;  // size limit for the bar archive and the broker's records; 0: only the archive is bounded

  bool runs_broker() const { return simulated_broker || !broker_file.empty(); }
  bool operator==(const ServiceSettings&) const = default;
};

}  // namespace tally
