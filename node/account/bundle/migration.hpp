// Migration checks for a cluster account whose configuration is not in the journal yet. Until then, each node has its own files,
// which may be outdated. Outdated files must neither change a setting nor become the first shared version.
#pragma once

#include "node/account/bundle/bundle_log.hpp"
#include "node/config/profile.hpp"

namespace tally {

// Returns true if `profile`, last modified at `written`, differs from the journaled settings. In that case it is updated to keep
// the journal's account settings, products, limits, budgets, fees and transfer policy.
bool restore_recorded_settings(Profile& profile, Time written, const BundleLog& log, const Journal& journal);

// Describes how the profile's strategy files differ from the running strategies, or returns an empty string. Throws ProfileError.
std::string outdated_strategy(const Profile& profile, Time written, const BundleLog& log);

}  // namespace tally
