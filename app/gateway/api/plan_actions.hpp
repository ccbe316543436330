// The endpoints of plans that need more than a command: copying an investor's subscriptions, and the preview.
#pragma once

#include "app/gateway/api/action.hpp"
#include "node/operations/plan_preview.hpp"

namespace tally {

PlanPreview requested_plan_preview(const RequestContext& context, const Message& command);

std::vector<Action> plan_actions();

}  // namespace tally
