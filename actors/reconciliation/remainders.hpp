// Ordinary small differences from the broker's balances: rounding, accrued fees and unreported rewards. They open no drift.
//
// Each is carried exactly until the treasury books it. The next comparison expects it, so a remainder never hides a later loss.
#pragma once

#include "actors/reconciliation/drifts.hpp"
#include "actors/rule_changes.hpp"
#include "messages/codes.hpp"

namespace tally::reconciling {

inline const RuleId fee_outside_books(Code::FEE_OUTSIDE_BOOKS);

// The difference in the account's own cash balance (comparison.cpp).
struct CashDifference {
  Money found;      // by this report
  Money before;     // by the last one
  Money transfers;  // explained by open transfers

  Money excess() const { return found + before + transfers; }
};
std::optional<CashDifference> cash_difference(const ReconciliationState& state);
bool has_moved(const ReconciliationState& state);

// A smaller difference in the cash balance is ignored.
inline Money cash_tolerance(const ReconciliationState& state) { return std::max(state.minimum_unit, state.balance_rounding); }

inline Money last_missing_cash(const ReconciliationState& state) {
  return lists_pending_transfers(state.rules) ? state.missing : state.transit.missing;
}

// `cash` is the change that the fill has made.
void count_fill(ReconciliationState& state, ComparedPosition& position, const OrderFilled& fill, Money cash);

// The state already has the report's balances. Afterwards, the reported positions exclude their remainders.
void carry_remainders(ReconciliationState& state, const VenueStateFolded& report);

// Unless everything else agrees, nothing is booked, and the result only reports the coins that have arrived without holders.
std::vector<Remainder> due_remainders(const ReconciliationState& state, bool agrees);
void drop_remainder(ReconciliationState& state, const Remainder& booked);

// Whether the next comparison can carry the fact.
bool is_small_reward(const ReconciliationState& state, const VenueFactReported& fact);

// Whether `asset` is a coin in which the books keep no balance.
bool is_outside_books(const ReconciliationState& state, const std::string& asset);

}  // namespace tally::reconciling
