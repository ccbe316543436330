// The commands by which a profile sets fee terms and the transfer policy. They are sent only if the profile has changed since it
// last sent them, so that an operator's later changes stay in force.
#pragma once

#include "node/config/profile.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {

// A fee that the profile no longer lists is set to zero.
std::vector<Message> accounting_commands(const Profile& profile, const StartingPoint& point);

}  // namespace tally
