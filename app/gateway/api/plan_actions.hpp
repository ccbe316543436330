// Endpoints for investment plans that need more than a plain command: creating a plan from an investor's subscriptions, and
// previewing its trades.
#pragma once

#include "app/gateway/api/action.hpp"
#include "node/operations/plan_preview.hpp"

namespace tally {

PlanPreview requested_plan_preview(const RequestContext& context, const Message& command);

std::vector<Action> plan_actions();

}  // namespace tally
