// Leavers: investors who are closed or being closed, and their supplementary payouts.
#pragma once

#include "actors/treasury/draft.hpp"

namespace tally {

void pool_cash_fractions(const TreasuryState& state, InvestorId departing, TreasuryDraft& draft);

bool is_leaver_without_orders(const TreasuryState& state, InvestorId investor);

// Whether the investor is a leaver, or is flat and has only money that cannot be paid out yet.
bool is_leaving(const TreasuryState& state, InvestorId investor, Time now);

// Alerts about a payout that still awaits the broker's cash confirmation. Ignores other deadlines.
void handle_payout_deadline(std::string_view name, TreasuryDraft& draft);
inline constexpr std::string_view payout_deadline_prefix = "payout:";
inline constexpr std::string_view reserve_deadline_prefix = "reserve:";

// Whether a shortfall is too small for a critical alert, and no price can enlarge it.
bool is_small_debt(const TreasuryState& state, InvestorIndex investor, Money shortfall);

// Starts the payouts of the leavers whose reserve or hold has ended, or who have received income.
void start_supplementary_payouts(const TreasuryState& state, TreasuryDraft& draft);

// The cash that closing the investor again would pay.
Money payable_to_leaver(const TreasuryState& state, InvestorIndex investor, Money held_back);

}  // namespace tally
