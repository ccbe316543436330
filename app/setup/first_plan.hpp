// The investment plan `main` of a new account. It comes from --plan, or copies the first investor's subscriptions.
#pragma once

#include "app/commands/command_line.hpp"
#include "app/setup/account_plan.hpp"

namespace tally {

// Records the plan and returns text for the summary. If `investor_follows_plan` is set, the investor's new deposits are invested
// by the plan. Returns an empty string if the subscriptions make no valid plan, for example without capital.
std::string record_first_plan(const CommandLine& line, InvestorId investor, bool investor_follows_plan);

// Returns the list of products `given`, extended by those of the plan. The plan may use a product's name or the broker's symbol,
// and gets the name. `known` lists further pairs of NAME=SYMBOL.
std::string with_plan_products(InvestmentPlan& plan, std::string given, const std::string& known);

// Records `account.offered`, lets the first investor follow it, and returns text for the summary. Throws Denied.
std::string record_offered_plan(const CommandLine& line, const AccountPlan& account);

}  // namespace tally
