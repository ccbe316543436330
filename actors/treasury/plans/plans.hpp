// The treasury's handling of investment plans (messages/plans.hpp). plans.cpp has the commands, and investments.cpp decides when
// money moves.
//
// Invariants
// - A deposit is invested once, and only after it is posted (confirmed at the broker).
// - The purchases of a rebalance are requested together, after all its sales have ended, so that they are netted.
// - Income is reinvested only after the broker has paid it.
// - Nothing is invested for an investor who has an open payout.
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

inline constexpr const char* investment_deadline = "investments";
inline constexpr const char* move_deadline = "moves";

std::optional<FactRefusal> check_plan(const TreasuryState& state, const InvestmentPlan& plan);
FactRefusal unknown_plan(const TreasuryState& state, PlanId plan);
// Null if the investor follows no plan.
const InvestmentPlan* plan_of(const TreasuryState& state, InvestorId investor);
bool is_leveraged(const InvestmentPlan& plan);
// Whether a KeepCash command has excluded this deposit from investment.
bool is_kept_deposit(const PlanRegister& plans, InvestorId investor, const IdempotencyKey& deposit);
// Unset if nobody has decided about the plan's income.
std::optional<bool> reinvestment_of(const PlanRegister& plans, PlanId plan);
bool has_open_rebalance(const TreasuryState& state, InvestorId investor);
// The fees that were charged to the investor, and are not paid yet.
Money unpaid_fees(const TreasuryState& state, InvestorId investor);

std::uint32_t plan_digest(const SetPlan& command);
std::uint32_t plan_digest(const FollowPlan& command);
// Validates the approved command again, and applies it.
std::optional<FactRefusal> apply_approved_plan(const BookingHeld& held, TreasuryDraft& draft);

// The deposits that are not posted, or that wait to be invested.
InvestorAmounts reserved_deposits(const PlanRegister& plans);
// Returns an InvestmentDue event with the current mark prices and no rows yet.
InvestmentDue next_investment(const TreasuryState& state, InvestmentStep step, const InvestmentPlan* plan, Time now);
// The plan's sources that are long or short, ascending by source and product.
std::vector<SourceDirection> open_sources(const TreasuryState& state, const InvestmentPlan& plan);
// Collects overdue fees before the purchases. Both share one journal entry, so the purchases see the reduced cash.
void collect_unpaid_fees(const std::vector<InvestorId>& investors, bool may_borrow, TreasuryDraft& draft);

// rebalances.cpp. `investors` ascend, and follow the same plan or none.
InvestmentDue first_rebalance_step(const TreasuryState& state, const std::vector<InvestorId>& investors, Time now);
// The investors whose next step is due.
std::vector<InvestorId> investors_ready_in(const TreasuryState& state, const OpenRebalance& rebalance, Time now);
// Takes that step, and returns whether there was one.
bool continue_rebalance(const OpenRebalance& rebalance, TreasuryDraft& draft);
// Sets a timer while moves may wait for their market, because the treasury does not decide when a market opens.
void await_market_for_moves(TreasuryDraft& draft);

// fee_collection.cpp
// The part of `due` that no announced dividend or interest will cover.
Money fees_beyond_announced_income(const TreasuryState& state, InvestorId investor, Money due);
// Pays the investors' fees from their cash, and then requests sales for the rest.
void collect_fees_and_sell(const OpenRebalance& collection, const std::vector<InvestorId>& investors, std::uint32_t digest,
                           TreasuryDraft& draft);

void make_due_investments(TreasuryDraft& draft);

// ---- event handlers ----
void update_plan_register(TreasuryState& state, const InvestorLedgerUpdated& moved);
void update_plan_register(TreasuryState& state, const TransferUpdated& updated);
void update_plan_register(TreasuryState& state, const ReconciliationCompleted& completed);
void update_plan_register(TreasuryState& state, const BookingReversed& reversed);
void update_plan_register(TreasuryState& state, const SubscriptionUpdated& moved);
void update_plan_register(TreasuryState& state, const FillSplit& fill);
void update_plan_register(TreasuryState& state, const WithdrawalSettled& settled);
void update_plan_register(TreasuryState& state, const CashAttributed& cash);
void leave_plan(PlanRegister& plans, InvestorId investor);

}  // namespace tally
