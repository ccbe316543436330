// The ways in which value dates and corrections change the inputs of past fee assessments. fee_replay.hpp applies them.
//
// Each result refers to `state`, and serves one replay.
#pragma once

#include "actors/treasury/fee_replay.hpp"

namespace tally {

// Equity before the manager's fees, by the end of a day.
using PastEquities = std::map<Time, std::map<InvestorId, Money>>;

// Applies the terms that begin at `from`. `equities` serves the days on which an investor had no fee.
FeeRevision dated_terms_revision(const TreasuryState& state, std::set<InvestorId> payers, Time from, PastEquities equities,
                                 bool changes_periods);

// A new investor pays the fees of the days since the deposit.
FeeRevision dated_deposit_revision(const TreasuryState& state, InvestorId investor, Time value_at);

// The withdrawal counts at the first assessment after its value date. A negative amount takes it back.
FeeRevision dated_withdrawal_revision(const TreasuryState& state, InvestorId investor, Time value_at, Money amount);

// A management fee that is reversed accrues again at the present rate, which cannot be higher.
FeeRevision reversed_fee_revision(const TreasuryState& state, const Booking& fee);

FeeRevision opening_mark_revision(const TreasuryState& state, const Booking& opening, Money change);

// The days after `now` accrue nothing, and end no fee period.
FeeRevision set_back_revision(const TreasuryState& state, Time now);

// Deposits less withdrawals before an assessment. An opening balance counts with its high-water mark.
Money mark_from_flows(const TreasuryState& state, InvestorId investor, const FeeBasisRecorded& basis);

}  // namespace tally
