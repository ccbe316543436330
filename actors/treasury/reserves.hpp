// Reserves for borrow fees and debit interest that the broker has not posted yet.
//
// A reserve is 1.5 times the cost of an investor's unposted days, less what the profile's rates have accrued. The rate is that of
// the last posting, or else 10 % a year. A reserve is held back and never booked, so it changes nobody's equity.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

inline constexpr std::int64_t reserve_days = 45;  // from the investor's last day of borrowing until the reserve lapses

// The simulated exchange posts nothing.
inline bool has_postings(const TreasuryState& state) { return state.balance_reported || state.reserves.real_broker; }

// Records the borrowings of the days that ended by `now`. A fold calls it before it changes the books.
void record_ended_days(TreasuryState& state, Time now);

// Forgets the days that ended by a clock that was ahead.
void forget_days_after(ReserveRegister& reserves, Time now);

// In whole minimum units of the account's currency, without zeros.
InvestorAmounts reserves_of(const TreasuryState& state, Time now);

// The parts of the reserves that exceed their investors' equity, which are held back from the others.
InvestorAmounts uncovered_reserves(const TreasuryState& state, Time now);

// Whether the investor's new shortfall is a cost that was reserved, so that it keeps the reserve's shares.
bool is_reserved_shortfall(const TreasuryState& state, InvestorId debtor, Time now);

// Clears TreasuryState::flows unless a shortfall or an uncovered reserve is open.
void drop_settled_flows(TreasuryState& state, Time now);

}  // namespace tally
