// The allocation of an order's commission among the members (intents) of its batch, over several fills.
//
// A minimum or maximum commission applies to the whole order, not to its first fill. If a fill's fee is out of proportion to the
// earlier fees, the order's cumulative fee is allocated by cumulative notional. A member's fee for the fill is the change in its
// allocation. This can be negative, and can apply to a member that has no part in the fill.
//
// A fill's fee also includes the broker's rounding of its notional. This part is not commission, and stays with the fill's
// owners.
#pragma once

#include "actors/netting_book/batch.hpp"

namespace tally::netting {

// Records the rows of a partial fill in `batch.costs`.
void record_costs(Batch& batch, const FillSplit& split);

// Writes each member's fee for `fill`. `lots` holds each member's part of the fill. Returns false and writes nothing if the fee
// is in proportion to the earlier fees.
bool reallocate_commission(const Batch& batch, const OrderFilled& fill, std::span<const std::int64_t> lots,
                           std::span<Money> fees);

}  // namespace tally::netting
