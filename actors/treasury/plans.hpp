// The treasury's part of plans (messages/plans.hpp): plans.cpp has the commands, and investments.cpp decides when money moves.
//
// Invariants
//   posted   a deposit is invested only after it is posted, and once
//   netted   the purchases of a rebalance are requested together, after all its sales have ended
//   in turn  nothing is invested for an investor whose payout is open
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

inline constexpr const char* investment_deadline = "investments";

std::optional<FactRefusal> check_plan(const TreasuryState& state, const InvestmentPlan& plan);
FactRefusal unknown_plan(const TreasuryState& state, PlanId plan);
// Null if the investor follows none.
const InvestmentPlan* plan_of(const TreasuryState& state, InvestorId investor);
// Whether a KeepCash has named this deposit.
bool is_kept_deposit(const PlanRegister& plans, InvestorId investor, const IdempotencyKey& deposit);
// The fees that were charged to the investor, and are not paid yet.
Money unpaid_fees(const TreasuryState& state, InvestorId investor);

std::uint32_t plan_digest(const SetPlan& command);
std::uint32_t plan_digest(const FollowPlan& command);
// Validates the held command again.
std::optional<FactRefusal> apply_approved_plan(const BookingHeld& held, TreasuryDraft& draft);

// The deposits that are not posted, or that wait to be invested.
InvestorAmounts reserved_deposits(const PlanRegister& plans);
// An event without rows, at the present marks.
InvestmentDue next_investment(const TreasuryState& state, InvestmentStep step, const InvestmentPlan* plan, Time now);
void make_due_investments(TreasuryDraft& draft);

// ---- folds ----
void note_in_plans(TreasuryState& state, const InvestorLedgerUpdated& moved);
void note_in_plans(TreasuryState& state, const TransferUpdated& updated);
void note_in_plans(TreasuryState& state, const ReconciliationCompleted& completed);
void note_in_plans(TreasuryState& state, const BookingReversed& reversed);
void note_in_plans(TreasuryState& state, const SubscriptionUpdated& moved);
void leave_plan(PlanRegister& plans, InvestorId investor);

}  // namespace tally
