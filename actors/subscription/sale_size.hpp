// The size of a sale that raises cash for the subscription's open withdrawal.
#pragma once

#include "actors/subscription/wishes.hpp"

namespace tally::wishes {

// The leverage that the position may keep. If a loss has taken it above its limit, it only shrinks in proportion to its equity.
Ratio leverage_after_withdrawal(const State& state);

// The unsigned quantity whose sale frees `short_by` after its costs. It is at least the broker's minimum. It is zero if the
// position cannot be valued, is below that minimum, or is worth less than the minimum commission.
Quantity sale_for_withdrawal(const State& state, Money short_by);

// The cash that is free without selling foreign currency. Unlike free_cash(), it is negative if foreign cash covers part of the
// margin.
Money cash_without_conversion(const State& state, Ratio leverage);

}  // namespace tally::wishes
