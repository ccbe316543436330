// The events and commands by which a profile configures its account. They are sent only if the profile has changed since it last
// sent them, so that an operator's later changes stay in force.
#pragma once

#include "messages/formats.hpp"
#include "node/config/profile.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {

// The account and its products, with the contract terms that strategies have recorded.
std::vector<Message> account_configuration(const Profile& profile, const StartingPoint& point);

// The limits, the budgets, the transfer policy, and the fee terms that have changed. A fee that the profile no longer lists is
// set to zero. `format` is the one that all nodes know.
std::vector<Message> profile_commands(const Profile& profile, const StartingPoint& point, std::uint16_t format = newest_format);

// Throws Refused if a node that knows only `format` cannot read the profile. It covers the keys that no message carries.
void require_readable_profile(const Profile& profile, std::uint16_t format);

}  // namespace tally
