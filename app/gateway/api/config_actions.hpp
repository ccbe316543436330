// Endpoints for the versions of an account's configuration. The node enforces which changes the API may make.
#pragma once

#include "app/gateway/api/action.hpp"

namespace tally {

std::vector<Action> config_actions();  // includes product_actions() and strategy_actions()
std::vector<Action> product_actions();
std::vector<Action> strategy_actions();

// The idempotency key of a background run that a request starts. `part` distinguishes several runs of one request. Only an exact
// retry of the request produces the same key.
std::string prepared_run_key(const RequestContext& context, const std::string& part);

}  // namespace tally
