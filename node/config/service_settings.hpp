// The profile's `service` section: the child processes that tallyd runs for an account. Relative paths start at the node's data
// directory.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace tally {

struct ServiceSettings {
  std::string broker_file{};                        // the broker adapter's configuration file
  bool simulated_broker = false;                    // `broker: simulated`, which needs no file
  std::string synthetic_bars{};                     // bar interval of simulated prices; empty if a feed supplies prices
  std::map<std::string, std::string> feed_files{};  // the recorders' configuration files, by the name of the profile's feed
  bool console = false;                             // whether to serve the web console
  std::string notifier_file{};
  std::uint64_t bars_max_mb = 2'048;  // size limit for the bar archive and the broker's records

  bool runs_broker() const { return simulated_broker || !broker_file.empty(); }
  bool operator==(const ServiceSettings&) const = default;
};

}  // namespace tally
