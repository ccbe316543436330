// Daily accrual of interest and borrow fees, and the ledger of the balances, prices and rates that each day was computed from.
//
// The same function computes a day that has just ended and recomputes a day after a backdated change. postings.hpp books the
// results.
#pragma once

#include "actors/treasury/interest/cost_shares.hpp"
#include "actors/treasury/draft.hpp"
#include "actors/treasury/fees/fee_replay.hpp"

namespace tally {

using AccrualsByDay = std::map<Time, std::vector<FactHolder>>;  // each holder's `weight` is the accrued amount
using AccrualsByKey = std::map<AccrualKey, AccrualsByDay>;

// Accrues a day that has ended. `books` is the state at the end of that day.
void accrue_holding_costs(const TreasuryState& books, Time day_end, TreasuryDraft& draft);

// Adds the holders' weights to the accruals of the present month.
void add_open_accruals(const TreasuryState& state, const AccrualKey& key, Time at, const std::vector<FactHolder>& amounts,
                       TreasuryDraft& draft);

// The books and the accruals of the recorded days that end in (from, to]. `state` must outlive the result of
// recorded_daily_books().
DailyBooks recorded_daily_books(const TreasuryState& state, Time from, Time to);
AccrualsByKey accrued_amounts(const TreasuryState& state, Time from, Time to = Time{INT64_MAX});

// Returns the ledger updates for backdated changes and price corrections. The result has no days if no day is affected.
AccrualsRecorded accrual_ledger_corrections(const TreasuryState& state, std::span<const accounting::DatedChange> changes,
                                            std::span<const Repricing> prices, Time now);

// Accruals from before the returned time cannot be recomputed. Empty if all accruals can.
std::optional<Time> accruals_fixed_until(const TreasuryState& state, Time now);

}  // namespace tally
