// The lot values, trading costs and minimum orders that the treasury passes on with a payout or a plan step.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

LotTerms current_lot_terms(const TreasuryState& state, ProductId product);

// The terms of the products in which the investor has a subscription, ascending.
std::vector<LotTerms> subscribed_lot_terms(const TreasuryState& state, InvestorId investor);

// Appends the product's costs, unless it has none.
void add_fixed_costs(const TreasuryState& state, ProductId product, std::vector<FixedCosts>& costs);

// The smallest purchase with a deposit or with income, in the account's currency. Zero if the broker's adapter sets none.
Money smallest_purchase(const TreasuryState& state, ProductId product);

}  // namespace tally
