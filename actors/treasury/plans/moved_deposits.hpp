// A deposit that was moved to another investor after its first owner's plan had spent it. It is invested again only when that
// owner's sales have returned the cash. Otherwise the same money would buy twice, with other investors' cash.
#pragma once

#include <algorithm>

#include "actors/rules/payments/small_balance.hpp"
#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

// The investor whose positions still hold the deposit's money, if any. No sale returns negative equity, and a hundredth of the
// deposit is allowed for dust.
inline std::optional<InvestorId> holder_of_moved_deposit(const TreasuryState& state, const WaitingInvestment& waiting) {
  if (waiting.step != InvestmentStep::deposit) return std::nullopt;
  IdempotencyKey reversal = rebooking_key(waiting.key);
  for (auto kept = state.bookings.kept.rbegin(); kept != state.bookings.kept.rend(); ++kept) {
    const Booking& booking = kept->second;
    if (booking.reversed_by != reversal) continue;
    reversal = rebooking_key(booking.key);  // it may have been moved before
    const InvestorIndex index = state.account_index.at(booking.rows.begin()->second.investor);
    const InvestorAccount& owner = state.accounts[index];
    Money overdraft = -(unallotted_cash(state, owner) + owner.payable);
    for (const auto& [deposit, amount] : state.plans.unposted) overdraft += deposit.first == owner.investor ? amount : Money{};
    const Money allowed = std::max(small_balance_limit(state.minimum_unit), Money::from_units(waiting.amount.units() / 100));
    if (owner.investor != waiting.investor && overdraft + std::min(equity_of(state, index), Money{}) > allowed)
      return owner.investor;
  }
  return std::nullopt;
}

}  // namespace tally
