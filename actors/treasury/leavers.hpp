// Investors who are closed, their later payouts, and the fractions of a lot that they leave behind.
//
// If the leavers' fractions add up to a lot, the investor who is being closed buys the rest of that lot at the mark, and sells
// it.
#pragma once

#include "actors/treasury/draft.hpp"

namespace tally {

// Pools one product's fractions. Returns true if it did. The investor then exits again before the payout.
bool pool_fractions(const TreasuryState& state, InvestorId closing, TreasuryDraft& draft);

// Whether an outflow has left the investor only money that cannot be paid yet.
bool is_leaving(const TreasuryState& state, InvestorId investor, Time now);

// Raises the alert for a payout that the broker has left waiting, or for a reserve that has lapsed. Ignores other deadlines.
void reach_payout_deadline(std::string_view name, TreasuryDraft& draft);
inline constexpr std::string_view payout_deadline_prefix = "payout:";
inline constexpr std::string_view reserve_deadline_prefix = "reserve:";

// Whether a shortfall is too small for a critical alert, and no price can enlarge it.
bool is_small_debt(const TreasuryState& state, InvestorIndex investor, Money shortfall);

// Starts the payouts of the leavers whose reserve or hold has ended, or who have received income.
void start_supplements(const TreasuryState& state, TreasuryDraft& draft);

// The cash that closing the investor again would pay.
Money payable_to_leaver(const TreasuryState& state, InvestorIndex investor, Money held_back);

}  // namespace tally
