// The models of an account as `tally model list --json`, the API and the console tell them.
#pragma once

#include <boost/json/array.hpp>
#include <vector>

#include "node/strategies/model_registry.hpp"

namespace tally {

class StrategyMember;

// A row a model. What only its file knows is there where the file is; what has no value is left out.
boost::json::array model_rows(const ModelRegistry& desk, const std::vector<const StrategyMember*>& strategies);

}  // namespace tally
