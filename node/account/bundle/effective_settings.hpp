// The settings that both a profile and a command can change: limits, budgets, fees and the transfer policy.
#pragma once

#include "messages/bundle.hpp"
#include "node/config/profile.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

using EffectiveSettings = std::map<std::string, std::string>;  // as text, by keys such as limits.dailyLossMax

EffectiveSettings effective_settings(ShardReading& reading, Symbol account);
EffectiveSettings effective_settings(const Profile& profile);  // the profile's values, ignoring later commands

// Updates `settings` as if the profile's command had been executed.
void assume_command(EffectiveSettings& settings, const Message& command);

std::vector<BundleChange> setting_changes(const EffectiveSettings& before, const EffectiveSettings& after);

}  // namespace tally
