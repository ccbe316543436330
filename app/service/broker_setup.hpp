// The broker that a profile's `service` section names, as one node sees it. All functions but inspect_broker() throw
// ProfileError.
#pragma once

#include "node/broker/broker_config.hpp"
#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"

namespace tally {

// Its relative paths start at the data directory, and it listens on the profile's venue address.
BrokerConfig service_broker_config(const DataDirectory& data, const Profile& profile);

// Checks the configuration, but not the keys or the adapter, which differ between nodes.
void validate_service_broker(const DataDirectory& data, const Profile& profile);

struct BrokerSetup {
  std::string kind{};              // as BrokerConfig::broker
  bool is_stationary = false;      // a FIX session whose sequence numbers cannot be reset
  std::string inputs{};            // as ProcessPlan::inputs
  std::string missing{};           // why this node cannot run it, such as absent keys
  std::string outdated_adapter{};  // its name
};

// Reads local files only.
BrokerSetup inspect_broker(const DataDirectory& data, const Profile& profile);

}  // namespace tally
