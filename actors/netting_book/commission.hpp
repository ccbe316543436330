// The allocation of an order's commission over its fills.
//
// A minimum or a cap belongs to the order, not to its first fill. If a fill's fee is out of proportion to the earlier ones, the
// order's cumulative fee is allocated by cumulative notional. A member's fee for the fill is the change of its allocation. That
// may be negative, and the member may have no part in the fill.
//
// A fill's fee also includes the broker's rounding of its notional. That is no commission, and stays with the fill's owners.
#pragma once

#include "actors/netting_book/batch.hpp"

namespace tally::netting {

// Records the rows of a partial fill in `batch.costs`.
void record_costs(Batch& batch, const FillSplit& split);

// Writes each member's fee for `fill`, of which it gets `lots`. Returns false and writes nothing if the fee is in proportion.
bool reallocate_commission(const Batch& batch, const OrderFilled& fill, std::span<const std::int64_t> lots,
                           std::span<Money> fees);

}  // namespace tally::netting
