// The foreign currencies of held parts. Such a part has no leverage, so it buys its currency unless its plan asks for a loan.
//
// Every reader of a plan makes PlanPart::auto_convert true for a held part that does not specify it. The treasury stores it only
// if there is a currency to buy. Before rules version 11, false was the default, so an older plan has not asked for its loan.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// The plan as the treasury stores it.
InvestmentPlan without_needless_conversions(const TreasuryState& state, InvestmentPlan plan);
// A stored plan as a user would write it, for an edit or for another account. Only a wanted loan has auto_convert false.
InvestmentPlan plan_as_written(const TreasuryState& state, InvestmentPlan plan);

// Empty if the account can buy the product's currency. Otherwise it has the cause and the remedy.
std::string conversion_obstacle(const TreasuryState& state, const ProductDefined& product);
// Whether a held subscription was asked to borrow, by its plan or, outside a plan, by an operator.
bool borrows_by_choice(const TreasuryState& state, const SubscriptionBook& book);

// ---- event handlers ----
void convert_in_older_plans(TreasuryState& state);
void record_conversion_choice(const TreasuryState& state, SubscriptionBook& book, bool auto_convert);

}  // namespace tally
