// Per-machine setup for reaching the broker: installing the adapter and storing the API keys.
#pragma once

#include <filesystem>
#include <optional>

#include "node/broker/broker_config.hpp"

namespace tally {

// Throws Refused if `directory` belongs to another user, whose tallyd could use neither the adapter nor the keys.
void require_directory_owner(const std::filesystem::path& directory);

// Installs the bundled adapter if it is missing, and writes each key file that `config` names, below `config.folder`. The content
// comes from `keys`. Without that, an existing file is kept, and a missing one is asked for on the terminal. Throws
// CommandFailed, ProfileError and Failure, and can then be called again.
void prepare_broker_access(const BrokerConfig& config, const std::optional<std::filesystem::path>& keys);

}  // namespace tally
