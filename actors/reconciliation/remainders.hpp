// Remainders: ordinary small differences from the broker's balances, caused by rounding, accrued fees and unreported rewards.
// They do not open a drift (reconciliation break).
//
// Each remainder is carried forward exactly until the treasury books it. The next reconciliation expects it, so it never hides a
// later loss.
#pragma once

#include "actors/reconciliation/drifts.hpp"
#include "messages/codes.hpp"

namespace tally::reconciling {

inline const RuleId fee_outside_books(Code::FEE_OUTSIDE_BOOKS);

// The difference in the account's own cash balance (comparison.cpp).
struct CashDifference {
  Money new_part;    // new in this report
  Money known_part;  // already known from the previous report
  Money transfers;   // explained by open transfers

  Money excess() const { return new_part + known_part + transfers; }
};
std::optional<CashDifference> cash_difference(const ReconciliationState& state);
// Whether a trade was reported while the request to the broker was open.
bool has_moved(const ReconciliationState& state);

// A smaller difference in the cash balance is ignored.
inline Money cash_tolerance(const ReconciliationState& state) { return std::max(state.minimum_unit, state.balance_rounding); }

// Records a fill, which may cause rounding at the broker. `cash` is the fill's change to the cash balance.
void count_fill(ReconciliationState& state, ComparedPosition& position, const OrderFilled& fill, Money cash);

// Updates the remainders, and deducts them from the reported positions. The report's balances must already be in the state.
void carry_remainders(ReconciliationState& state, const VenueStateFolded& report);

// Returns the remainders to book now. If the rest of the reconciliation does not agree, nothing is booked, and the result only
// reports coins that arrived while no subscription held the product.
std::vector<Remainder> due_remainders(const ReconciliationState& state, bool agrees);
void drop_remainder(ReconciliationState& state, const Remainder& booked);

// Whether the reported movement is small enough for the next reconciliation to carry it as a remainder.
bool is_small_reward(const ReconciliationState& state, const VenueFactReported& fact);

// Whether `asset` is a coin in which the books keep no balance.
bool is_outside_books(const ReconciliationState& state, const std::string& asset);

}  // namespace tally::reconciling
