// The fees of the account's newest orders, as evidence of a minimum commission that the broker does not report.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// Adds one fill to the totals of its order.
void record_paid_order(VenueCosts& costs, const PaidOrder& fill);
void record_paid_order(VenueCosts& costs, const FillSplit& fill);

// The lowest fee that an order has paid, in the product's currency. It is zero unless the orders show that it is a minimum.
Money shown_minimum_commission(const TreasuryState& state, const HeldMarket& market);

}  // namespace tally
