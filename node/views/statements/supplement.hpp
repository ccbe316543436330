// The supplement to a final statement, which accompanies each automatic payout to a closed investor.
#pragma once

#include "actors/transfers/transfers.hpp"
#include "node/views/statements/period_ledger.hpp"

namespace tally {

// Returns the supplement's period: from the day of the investor's previous payout until today, or `all` if that payout is no
// longer listed. Empty if the transfer has no supplement.
std::string supplement_period(const AccountBooks& books, const TransfersState& transfers, const Transfer& payout);

}  // namespace tally
