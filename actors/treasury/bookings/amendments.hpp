// Value dates, and the correction of a deposit, a withdrawal or an opening balance (AmendBooks).
//
// Cash moves when the amendment is booked, so no past trade changes. restatement.hpp then corrects interest, charges and fees.
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/fees/fee_revisions.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

// A validated amendment. `book` holds a reference to the command, which must outlive it.
struct AmendmentPlan {
  BooksAmended event;
  std::function<void(const BooksAmended&, TreasuryDraft&)> book{};
};

std::optional<FactRefusal> plan_amendment(const TreasuryState& state, const AmendBooks& command, Time now, AmendmentPlan& plan);
// Validates the command, and emits all its events or none.
std::optional<FactRefusal> amend_books(const AmendBooks& command, TreasuryDraft& draft);

std::uint32_t amendment_digest(const AmendBooks& command);

// The key of the reversal that belongs to a rebooking.
IdempotencyKey rebooking_key(const IdempotencyKey& key);

// The start of the command's value date. Empty if the date is invalid.
std::optional<Time> value_time_of(const TreasuryState& state, const AmendBooks& command);

FactRefusal invalid_amendment(std::string reason);

// fee_dates.cpp
std::optional<FactRefusal> plan_dated_terms(const TreasuryState& state, const AmendBooks& command, AmendmentPlan& plan);
// Adds the days since `from` that had no fee assessment to the fee history. `marks` holds their prices, if prices are needed.
void add_missing_fee_days(Time from, const std::map<Time, std::vector<PeriodMark>>& marks, TreasuryDraft& draft);
// Adds the assessment that a payout had on a lost day: at that day's closing prices, but before its management fee and hurdle.
void add_lost_payout_assessment(InvestorId investor, Time value_at, TreasuryDraft& draft);
// If the assessment of a dated withdrawal's day waited for its closing prices, it includes the deposits of that wait. They must
// not dilute the withdrawal's share of the high-water mark, or sleep would change the fee. This adds the assessment without them.
void add_assessment_before_later_deposits(InvestorId investor, Time value_at, TreasuryDraft& draft);

// deposit_table.cpp
std::optional<FactRefusal> book_deposits(const DepositsChecked& table, TreasuryDraft& draft);
std::uint32_t deposits_digest(const std::vector<Payment>& rows);

// opening_correction.cpp
std::optional<FactRefusal> plan_opening_correction(const TreasuryState& state, const AmendBooks& command, AmendmentPlan& plan);

}  // namespace tally
