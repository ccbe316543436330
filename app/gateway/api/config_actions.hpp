// Endpoints for the versions of an account's configuration. The node enforces which changes the API may make.
#pragma once

#include "app/gateway/api/action.hpp"

namespace tally {

std::vector<Action> config_actions();  // includes the next two
std::vector<Action> product_actions();
std::vector<Action> strategy_actions();

// The key of one of a request's prepared runs. Only an exact retry of the request has the same one.
std::string prepared_run_key(const RequestContext& context, const std::string& part);

}  // namespace tally
