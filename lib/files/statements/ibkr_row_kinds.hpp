// The kind of each cash row of Interactive Brokers, which decides its owners. The broker's type alone does not show it: coupons
// and lending income are listed as interest.
#pragma once

#include "files/statements/ibkr.hpp"

namespace tally {

// The fact of a row that is neither a dividend nor its tax. None if the broker's type is not known.
std::optional<ImportedFact> ibkr_row_fact(const IbkrCashRow& cash, const std::string& symbol, Time paid_at, Money amount);

}  // namespace tally
