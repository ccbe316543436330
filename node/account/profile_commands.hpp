// The events and commands by which a profile configures its account. They are sent only if the profile has changed since it last
// sent them, so that an operator's later changes stay in force.
#pragma once

#include "node/config/profile.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {

// Returns the events that define the account and its products, keeping the contract terms that strategies have recorded.
std::vector<Message> account_configuration(const Profile& profile, const StartingPoint& point);

// Returns the commands for the limits, the budgets, the transfer policy and any changed fee terms. A fee that the profile no
// longer lists is set to zero.
std::vector<Message> profile_commands(const Profile& profile, const StartingPoint& point);

}  // namespace tally
