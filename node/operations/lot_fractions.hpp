// An investor's fractions of a lot, which the broker cannot sell (actors/treasury/payouts/fractions.hpp).
#pragma once

#include "actors/treasury/state.hpp"
#include "node/core/health.hpp"

namespace tally {

// The sentences that precede a closing, or follow a withdrawal of `amount`, if it needs such fractions. Otherwise empty.
std::string lot_fraction_notice(const TreasuryState& treasury, InvestorId investor, std::optional<Money> amount = {});

// A problem for each closed investor whose payout has left one.
void add_incomplete_payouts(const TreasuryState& treasury, std::vector<HealthProblem>& problems);

}  // namespace tally
