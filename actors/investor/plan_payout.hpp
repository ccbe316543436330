// The division of a follower's immediate withdrawal among the parts of their plan, by the allocation rule.
//
// If the investor's cash and the subscriptions' idle cash cover the amount, nothing is sold before the payment. The treasury then
// starts the sales that restore the weights (investing.cpp).
#pragma once

#include "actors/investor/investor.hpp"

namespace tally {

// Returns the requests to the subscriptions, and takes the groups' shares out of their pools. `cash` is the investor's free cash
// with the pools. Returns nothing if the plan's parts cannot raise `amount`.
std::optional<std::vector<WithdrawalRow>> divide_payout(const Investor::State& state, const PayoutCleared& cleared, Money amount,
                                                        Money cash, const Moment& moment, Out<Investor::Events>& out);

}  // namespace tally
