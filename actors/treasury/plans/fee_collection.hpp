// What an investor's cash can pay of the fees that are due.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// The fees that would stay due after a collection without a sale.
Money uncollectable_fees(const TreasuryState& state, InvestorId investor);
// Whether the investor's sales for fees still wait, although the fees were undone or new cash covers them.
bool has_needless_fee_sale(const TreasuryState& state, InvestorId investor);

}  // namespace tally
