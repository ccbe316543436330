// Reserves for borrow fees and debit interest that the broker has not posted (billed) yet.
//
// A reserve is 1.5 times the cost of an investor's unposted days, minus the amount already accrued at the profile's rates. The
// rate comes from the last posting, and defaults to 10 % a year. A reserve is held back from withdrawals but never booked, so it
// does not change equity.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

inline constexpr std::int64_t reserve_days = 45;  // from the investor's last day of borrowing until the reserve lapses

// The simulated exchange posts nothing.
inline bool has_postings(const TreasuryState& state) { return state.balance_reported || state.reserves.real_broker; }

// Records the borrowings of the days that ended by `now`. Event handlers call this before they change the books.
void record_ended_days(TreasuryState& state, Time now);

// Drops the days that were recorded while the clock was wrongly ahead.
void forget_days_after(ReserveRegister& reserves, Time now);

// Each investor's reserve, in whole minimum units of the account's currency. Zeros are omitted.
InvestorAmounts reserves_of(const TreasuryState& state, Time now);

// The parts of the reserves that exceed their investors' equity, which are held back from the others.
InvestorAmounts uncovered_reserves(const TreasuryState& state, Time now);

// Whether the investor's new shortfall comes from a reserved cost. The other investors' shares then stay as they were for the
// reserve.
bool is_reserved_shortfall(const TreasuryState& state, InvestorId debtor, Time now);

// Clears TreasuryState::flows unless a shortfall or an uncovered reserve is open.
void drop_settled_flows(TreasuryState& state, Time now);

}  // namespace tally
