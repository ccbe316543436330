// Endpoints for the versions of an account's configuration. The node enforces which changes the API may make.
#pragma once

#include "gateway/api/action.hpp"

namespace tally {

std::vector<Action> config_actions();

}  // namespace tally
