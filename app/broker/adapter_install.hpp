// Installation of the adapters that come with Tallystick as TypeScript sources.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "node/broker/broker_config.hpp"

namespace tally {

inline const std::vector<std::string> bundled_adapters{"ccxt", "alpaca", "ibkr"};

// Downloads the adapter's packages with npm, builds it, and returns its directory. Progress goes to standard error. Throws
// Failure, and then leaves an earlier installation as it was.
std::filesystem::path install_adapter(const std::string& name);

bool is_adapter_installed(const std::string& name);

// Whether the installed adapter was built from other sources than this release's. False if that cannot be determined.
bool is_adapter_outdated(const std::string& name);
std::string outdated_adapter_of(const BrokerConfig& config);  // the adapter's name if it is outdated, otherwise empty
std::optional<std::string> outdated_adapter_warning(const BrokerConfig& config);

// Installs the adapter if it is missing or outdated. A failed update only prints a warning, because the earlier installation
// still works.
void ensure_adapter_installed(const std::string& name);

// Whether the adapter is installed, or this machine has the Node.js and npm to install it. If not, the cause and the remedy are
// printed on standard error.
bool can_install_adapter(const std::string& name);

}  // namespace tally
