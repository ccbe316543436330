// The checks of `tally broker check` that need no connection to the broker.
#pragma once

#include <optional>
#include <vector>

#include "node/broker/broker_config.hpp"
#include "node/config/data_directory.hpp"
#include "venues/broker.hpp"

namespace tally {

struct Profile;
struct StrategySetting;

// The profile in `file`, or else the account's, with readable paths. Throws ProfileError.
Profile profile_to_check(const DataDirectory& data, const std::optional<std::filesystem::path>& file,
                         const std::optional<std::string>& account);

// Checks this machine's clock. If the node's data directory is given, also checks its profile's venue, products and limits.
std::vector<BrokerCheck> local_checks(const BrokerConfig& config, const std::optional<DataDirectory>& account);
// The same for the profile in `file`, or else for that of the directory. Sets BrokerProduct::lacks_margin for the adapter's
// checks.
std::vector<BrokerCheck> local_checks(BrokerConfig& config, const std::optional<DataDirectory>& account,
                                      const std::optional<std::filesystem::path>& file);

// Subsets of the checks above. The first compares the broker's configuration with a profile, and the second checks one strategy.
std::vector<BrokerCheck> profile_checks(BrokerConfig& config, const Profile& profile);
BrokerCheck check_strategy_inputs(const BrokerConfig& config, const Profile& profile, const StrategySetting& strategy);

// Whether the account's earlier trades allow it to use a broker with these traits. Throws like local_checks, and Failure if the
// journal cannot be read.
BrokerCheck check_trade_history(const BrokerConfig& config, const VenueTraits& traits, const DataDirectory& account);
BrokerCheck check_trade_history(const BrokerConfig& config, const VenueTraits& traits, const DataDirectory& account,
                                const std::optional<std::filesystem::path>& file);

}  // namespace tally
