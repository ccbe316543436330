// What a corrected fill is to somebody's lots.
#pragma once

#include "market/lots/lots.hpp"
#include "messages/netting.hpp"

namespace tally {

// Trades for who had `part` of the fill: that part once more at the right price, unless the fill is busted, then its opposite at
// the price that it had. In this order a position that stays does not pass through zero.
std::vector<LotFill> trades_of(const FillCorrected& correction, Quantity part);

}  // namespace tally
