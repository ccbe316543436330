// The interface between a node and the supervisor of its child processes (node/service/). This base class starts no processes.
// Any thread may call it.
#pragma once

#include <array>
#include <memory>

#include "messages/symbol.hpp"
#include "node/core/control/control_server.hpp"

namespace tally {

class AccountNode;
class Journal;
struct NodeHealth;
struct Profile;

// The operations that attach() adds. A cluster node forwards them to the account's leader.
inline constexpr std::array service_operation_names{"broker_status", "broker_mode",   "broker_confirm",
                                                    "broker_amend",  "service_alert", "archived_bars"};

class ServiceHooks {
 public:
  enum class NodeKind : std::uint8_t { standalone, clustered };

  virtual ~ServiceHooks() = default;

  // Throws ProfileError if a file that the profile's `service` section names is invalid.
  virtual void validate(const Profile&) const {}
  // Throws Denied if the second profile fails a check of `tally broker check` that the first one passes.
  virtual void check_change(const Profile&, const Profile&, const Journal&, bool /*contacts_broker*/) const {}
  // Returns the profile text with omitted lots, ticks and multipliers filled in from the broker. Throws ProfileError.
  virtual std::string complete_products(const std::string& profile, const std::string& /*broker_file*/) const { return profile; }
  // Completes the profile from which an AccountNode is about to be built, and starts its broker process.
  virtual void prepare(Profile&, const std::shared_ptr<const Journal>&, NodeKind) {}
  // Registers the account as running on this node until the returned handle is destroyed. Destroy the handle before the
  // AccountNode.
  virtual std::shared_ptr<void> attach(AccountNode&, ControlServer::Operations&) { return nullptr; }

  // Returns why this node could not trade the account as its leader, or an empty string if it is ready.
  virtual std::string unready(Symbol /*account*/) const { return {}; }
  // True if the node is unready only because a strategy's program cannot start. Exits from other sources would still work.
  virtual bool lacks_only_programs(Symbol /*account*/) const { return false; }
  // This node's connectivity to the broker. `lost` means that the node is unready because of a failure that may be on the
  // broker's side. `proven` means that it reached the broker while the leader could not.
  enum class BrokerReach : std::uint8_t { unknown, lost, proven };
  virtual BrokerReach broker_reach(Symbol /*account*/) const { return BrokerReach::unknown; }
  // Adds this node's child processes and their problems.
  virtual void report(NodeHealth&) const {}
};

}  // namespace tally
