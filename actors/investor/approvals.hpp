// The investor entity's checks for approval by a second operator (messages/transfers.hpp). approvals.cpp also handles
// CommandApproved.
#pragma once

#include "actors/investor/investor.hpp"

namespace tally {

// Whether a second operator must approve the ceiling, because it raises the leverage that some subscription may use.
bool ceiling_needs_approval(const Investor::State& state, const SetInvestorCeiling& command);

// Denies a command that would take a subscription's leverage above the approved ceiling, and returns whether it did.
// `current` is the subscription's ceiling so far, or zero for a new one.
bool deny_unapproved_leverage(const Investor::State& state, const IdempotencyKey& key, Ratio leverage, Ratio current,
                              Out<Investor::Events>& out);

}  // namespace tally
