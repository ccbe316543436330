// The payouts, deposits and rebalances by which a lost node has moved an investor's capital, as far as the recorded payments and
// the assigned fills show them.
#pragma once

#include "actors/treasury/valuation.hpp"

namespace tally {

// The longest time between two fills of one trade, which includes the retries of its order. An entry may be a limit order.
constexpr std::int64_t lost_trade_gap_ns(bool enters) { return enters ? ns_per_day / 2 : 600 * ns_per_s; }

// The arguments of one InvestmentStep::settle (actors/investor/lost_capital.cpp).
struct LostFlow {
  IdempotencyKey key;  // of a payout, or of a fill that shows a rebalance. It is empty for the deposits
  InvestmentRow row;   // its amount is the payout, the spent deposits, or zero for a rebalance
  Time at;
  InvestmentPlan plan{};  // its weights have drifted by each part's profit since `at`
};

// Oldest first. Exactly one has no key. `spent` is the part of the waiting deposits that lost entries have spent, and `reserved`
// is all the free cash that belongs to deposits.
std::vector<LostFlow> lost_flows(const TreasuryState& state, InvestorId investor, Money spent, Money reserved);

}  // namespace tally
