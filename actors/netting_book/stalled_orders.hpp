// The netting book's rules for a batch whose order has stalled (OrderStalled).
//
// Waiting exits bypass the stalled order in a separate batch, which uses the withdrawals' batch numbers. Such a batch has only
// one side, so it is never crossed.
//
// A stalled entry is cancelled and sent again in two cases:
// - It opposes an exit, which brokers would reject as a wash trade.
// - It needs nearly all of its owner's cash, and the price after a trading halt is unknown. Only half of it is then ordered until
//   the product trades again.
#pragma once

#include "actors/netting_book/returns.hpp"

namespace tally::netting {

inline constexpr const char* stall_deadline = "stall";

// Whether the shared batch and every earlier bypass have stalled.
bool exits_may_bypass(const NettingBook::State& state, Time now);

// Whether the batch's order is in doubt and contains only expired entries. Such an order must not be sent again.
bool has_expired_in_doubt(const Batch& batch, Time now);

// Whether the batch has an entry that was capped by available cash, so that its size is valid only at the quote used.
bool is_cash_bound(const Batch& batch);

bool must_replace_stalled(const NettingBook::State& state, const Batch& ordered, Time now);
// Whether the book has cancelled the stalled order in order to replace it.
bool is_being_replaced(const Batch& ordered);

// Whether the member is a pure entry that opposes the open order of a bypassing exit. It must wait until that order ends.
bool opposes_bypass(const NettingBook::State& state, const Member& member);

// Sets a deadline for the next time at which exits may bypass an order, or its entries expire.
void watch_stalled_orders(const NettingBook::State& state, const Moment& moment, Output& out);

}  // namespace tally::netting
