// The plan that a read names in its path.
#pragma once

#include "actors/treasury/treasury.hpp"
#include "app/gateway/reads/read.hpp"
#include "node/core/failure.hpp"

namespace tally {

// Throws NotFound.
inline const InvestmentPlan& requested_plan(QueryContext& query) {
  const std::string& name = query.parameters.text("plan");
  for (const auto& [id, plan] : query.account.states().state<Treasury>(query.account.account()).plans.offered)
    if (id.text() == name) return plan;
  throw NotFound("there is no plan '" + name.substr(0, 64) + "'. Choose one from the list of plans");
}

}  // namespace tally
