// Revisions of the inputs of past fee assessments, caused by backdating and corrections. fee_replay.hpp applies them.
//
// Each returned FeeRevision holds a reference to `state`, and can be used for only one replay.
#pragma once

#include "actors/treasury/fees/fee_replay.hpp"

namespace tally {

// Each investor's equity before the manager's fees, keyed by end of day.
using PastEquities = std::map<Time, std::map<InvestorId, Money>>;

// Applies the terms that begin at `from`. `equities` is used for the days on which an investor had no fee.
FeeRevision dated_terms_revision(const TreasuryState& state, std::set<InvestorId> payers, Time from, PastEquities equities,
                                 bool changes_periods);

// A new investor pays the fees of the days since the deposit.
FeeRevision dated_deposit_revision(const TreasuryState& state, InvestorId investor, Time value_at);

// The withdrawal counts at the first assessment after its value date. A negative amount reverses it.
FeeRevision dated_withdrawal_revision(const TreasuryState& state, InvestorId investor, Time value_at, Money amount);

// A reversed management fee accrues again at the lower of its original rate and the current rate.
FeeRevision reversed_fee_revision(const TreasuryState& state, const Booking& fee);

FeeRevision opening_mark_revision(const TreasuryState& state, const Booking& opening, Money change);

// Used after the clock is set back: the days after `now` accrue nothing and end no fee period.
FeeRevision clock_setback_revision(const TreasuryState& state, Time now);

// Deposits less withdrawals before an assessment. An opening balance counts with its high-water mark.
Money high_water_mark_from_flows(const TreasuryState& state, InvestorId investor, const FeeBasisRecorded& basis);

}  // namespace tally
