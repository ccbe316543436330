// The profile of a live account, derived from that of a paper account.
#pragma once

#include <filesystem>
#include <string>

#include "node/broker/broker_config.hpp"

namespace tally {

// The text of `paper` with the account name, clock, venue and data directory set for `broker`. Everything else is kept, including
// comments. `name` is the file's name in errors. Throws ProfileError.
std::string live_profile_text(const std::string& paper, const std::string& name, const BrokerConfig& broker,
                              const std::filesystem::path& data_directory);

}  // namespace tally
