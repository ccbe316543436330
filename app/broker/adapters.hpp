// The registry of broker adapters. Each entry defines a `tally broker NAME` command and a valid value of the `broker:` setting.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "venues/broker.hpp"
#include "node/broker/broker_config.hpp"

namespace tally {

// An operator's request to reset the sequence numbers of a FIX session that the broker refuses.
struct SessionRepair {
  std::optional<int> next_in;   // the next expected incoming sequence number; unchanged if unset
  std::optional<int> next_out;  // the next outgoing sequence number; unchanged if unset
  bool drop_copy = false;       // repair the drop copy session instead of the order session
  std::string by;
  std::string reason;
};

struct BrokerKind {
  std::string name;
  std::string what;  // the description in --help
  // Creates the adapter from its configuration section. It may keep persistent state in `directory`, the broker process's data
  // directory. Throws ProfileError.
  std::function<std::unique_ptr<BrokerAdapter>(const BrokerConfig&, const std::filesystem::path& directory)> make;
  // Repairs the sequence numbers of an adapter that is not started, and records the change. Returns nullopt on success, and
  // otherwise the reason. Null if the broker's protocol has no sequence numbers.
  std::function<std::optional<std::string>(BrokerAdapter&, const SessionRepair&, BrokerDesk&)> repair = nullptr;
};

const std::vector<BrokerKind>& broker_kinds();

// Both functions throw ProfileError, for example if the broker is unknown.
const BrokerKind& broker_kind(const std::string& name);
std::unique_ptr<BrokerAdapter> make_adapter(const BrokerConfig& config, const std::filesystem::path& directory);

}  // namespace tally
