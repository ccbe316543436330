// The guard for a cluster account that has no bundle yet. Each node has its own files then, and some may be outdated. Such files
// must neither change a setting nor become the first version.
#pragma once

#include "node/account/bundle/bundle_log.hpp"
#include "node/config/profile.hpp"

namespace tally {

// Whether a profile that was written at `written` lacks a setting that the journal has. If so, `profile` gets the journal's
// account settings, products, limits, budgets, fees and transfer policy.
bool restore_recorded_settings(Profile& profile, Time written, const BundleLog& log, const Journal& journal);

// How the profile's strategy files differ from the strategies that the account runs; empty if they do not. Throws ProfileError.
std::string outdated_strategy(const Profile& profile, Time written, const BundleLog& log);

}  // namespace tally
