// The configuration files of a new account that has a broker.
#pragma once

#include <filesystem>

#include "app/setup/account_plan.hpp"

namespace tally {

// Writes the broker file, the broker's terms, the feed file if there is one, and the profile.
void write_broker_files(const AccountPlan& plan, const std::filesystem::path& folder);

// Runs the broker's checks with those files, and reports to standard error. Throws CommandFailed if one fails.
void check_broker_files(const std::filesystem::path& folder);

}  // namespace tally
