// The part of closing an investor's account that the investor entity's other handlers call.
#pragma once

#include "actors/investor/investor.hpp"

namespace tally {

// Restarts the closure if its payout has not begun. Called after the treasury has pooled the investors' fractions of a lot.
void exit_pooled_fractions(const Investor::State& state, const Moment& moment, Out<Investor::Events>& out);

}  // namespace tally
