// Loading and validation of the broker configuration that a profile's `service` section names. All functions except
// inspect_broker() throw ProfileError.
#pragma once

#include "node/broker/broker_config.hpp"
#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"

namespace tally {

// Relative paths in the result are resolved against the data directory. The broker process listens on the profile's venue
// address.
BrokerConfig service_broker_config(const DataDirectory& data, const Profile& profile);

// Checks the configuration, but not the keys or the adapter, which differ between nodes.
void validate_service_broker(const DataDirectory& data, const Profile& profile);

struct BrokerSetup {
  std::string kind{};                   // see BrokerConfig::broker
  bool is_pinned_session = false;       // a FIX session pinned to one node, because its sequence numbers cannot be reset
  std::string inputs{};                 // a fingerprint of the settings and keys; see ProcessPlan::inputs
  std::string missing{};                // why this node cannot run the broker process, such as missing keys
  std::string outdated_adapter{};       // the adapter's name, if it is from another release
  std::optional<std::uint32_t> keys{};  // as in BrokerKeysAssigned; empty if the broker needs no key file
};

// Reads local files only.
BrokerSetup inspect_broker(const DataDirectory& data, const Profile& profile);

}  // namespace tally
