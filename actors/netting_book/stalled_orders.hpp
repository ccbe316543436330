// The book's rules for a batch whose order has stalled (OrderStalled).
//
// Waiting exits bypass it, in a batch that is numbered like a withdrawal's. Such a batch has one side, so it is never crossed.
//
// A stalled entry is cancelled and sent again in two cases. It may oppose an exit, which brokers reject as a wash trade. Or it
// may need nearly all of its owner's cash, and the price after a trading halt is unknown. Then only half of it is ordered until
// the product trades again.
#pragma once

#include "actors/netting_book/returns.hpp"

namespace tally::netting {

inline constexpr const char* stall_deadline = "stall";

// Whether the shared batch and every earlier bypass have stalled.
bool exits_may_bypass(const NettingBook::State& state, Time now);

// Whether the batch's order came into doubt, and holds only entries that have expired. It must not be sent again then.
bool has_expired_in_doubt(const Batch& batch, Time now);

// Whether the batch has an entry whose size holds only at the quote that capped it.
bool is_cash_bound(const Batch& batch);

bool must_replace_stalled(const NettingBook::State& state, const Batch& ordered, Time now);
// Whether the book has cancelled the order for that reason.
bool is_being_replaced(const Batch& ordered);

// Whether the member only enters, against the open order of a bypassing exit. It waits for the end of that order.
bool opposes_bypass(const NettingBook::State& state, const Member& member);

// Sets a deadline for the next time at which exits may bypass an order, or its entries expire.
void watch_stalled_orders(const NettingBook::State& state, const Moment& moment, Output& out);

}  // namespace tally::netting
