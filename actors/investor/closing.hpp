// The step of a closing that other decisions of the investor share.
#pragma once

#include "actors/investor/investor.hpp"

namespace tally {

// Restarts a closing whose payout has not begun, after the treasury has pooled fractions of a lot.
void exit_pooled_fractions(const Investor::State& state, const Moment& moment, Out<Investor::Events>& out);

}  // namespace tally
