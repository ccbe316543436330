// The book's rules for a batch whose order has stalled (OrderStalled).
//
// Waiting exits bypass it, in a batch that is numbered like a withdrawal's. Such a batch has one side, so it is never crossed.
#pragma once

#include "actors/netting_book/returns.hpp"

namespace tally::netting {

inline constexpr const char* stall_deadline = "stall";

// Whether the shared batch and every earlier bypass have stalled.
bool exits_may_bypass(const NettingBook::State& state, Time now);

// Whether the batch's order came into doubt, and holds only entries that have expired. It must not be sent again then.
bool has_expired_in_doubt(const Batch& batch, Time now);

// Sets a deadline for the next time at which either of the above can become true.
void watch_stalled_orders(const NettingBook::State& state, const Moment& moment, Output& out);

}  // namespace tally::netting
