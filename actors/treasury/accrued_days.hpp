// Daily interest and borrow fees, and the dated ledger of the balances, prices and rates from which each day was computed.
//
// One function computes a day, whether it has just ended or a late change has reached it. postings.hpp books the results.
#pragma once

#include "actors/treasury/cost_shares.hpp"
#include "actors/treasury/draft.hpp"
#include "actors/treasury/fee_replay.hpp"

namespace tally {

using AccrualsByDay = std::map<Time, std::vector<FactHolder>>;  // the weights are amounts
using AccruedAmounts = std::map<AccrualKey, AccrualsByDay>;

// Accrues a day that has ended. `books` are those at its end.
void accrue_holding_costs(const TreasuryState& books, Time day_end, TreasuryDraft& draft);

// Adds the holders' weights to the accruals of the present month.
void add_open_accruals(const TreasuryState& state, const AccrualKey& key, Time at, const std::vector<FactHolder>& amounts,
                       TreasuryDraft& draft);

// The kept days that end after `from`, and by `to`. `state` must outlive the first result.
DailyBooks kept_days(const TreasuryState& state, Time from, Time to);
AccruedAmounts accrued_amounts(const TreasuryState& state, Time from, Time to = Time{INT64_MAX});

// The ledger's changes for late news. It has no days if none is affected.
AccrualsRecorded late_days(const TreasuryState& state, std::span<const accounting::DatedChange> changes,
                           std::span<const Repricing> prices, Time now);

// Accruals from before this time cannot be computed again; none: all can.
std::optional<Time> accruals_fixed_until(const TreasuryState& state, Time now);

}  // namespace tally
