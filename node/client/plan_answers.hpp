// Previews and result messages for investment plan commands, shared by the command line and the API.
#pragma once

#include "node/client/account_trial.hpp"
#include "node/operations/plan_preview.hpp"

namespace tally {

// Previews the command's trades at current prices, and estimates their cost.
PlanPreview preview_plan_command(AccountDryRun& trial, const Where& where, const Message& command);

// Returns the investor's current allocation as the parts of a plan. Throws NotFound if it is empty.
std::vector<PlanPart> parts_of_investor(AccountDryRun& trial, InvestorId investor);

// plan_sentences() reports when a deposit is invested, who differs from an edited plan, and whether a new subscription has
// unusual terms. `reading` must include the command's result. The call can be skipped unless may_concern_plans() is true.
bool may_concern_plans(const Message& command);
std::vector<Phrase> plan_sentences(ShardReading& reading, Symbol account, const Message& command, const CommandAnswer& answer);

}  // namespace tally
