// The effect of a stock split, a delivery or a settlement on a netting book. Its open batches are voided, because their
// quantities no longer match the positions.
#pragma once

#include "actors/netting_book/returns.hpp"

namespace tally::netting {

// Returns the untraded part of a voided batch, so that each subscription can submit a new intent for its converted position.
void give_back_voided(const Batch& batch, Returns& return_intents);

// Whether a fill of this batch is in shares that no longer exist.
bool predates_conversion(const NettingBook::State& state, const Batch& batch, const OrderFilled& fill);

}  // namespace tally::netting
