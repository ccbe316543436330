// JSON rows for an account's models, used by `tally model list --json`, the API and the console.
#pragma once

#include <boost/json/array.hpp>
#include <vector>

#include "node/strategies/model_registry.hpp"

namespace tally {

class StrategyMember;

// Returns one row per model. Training details appear only if the model file is on this node. Fields without a value are omitted.
boost::json::array model_rows(const ModelRegistry& registry, const std::vector<const StrategyMember*>& strategies);

}  // namespace tally
