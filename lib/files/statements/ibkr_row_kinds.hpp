// Classification of Interactive Brokers cash rows. A row's kind determines which investors it is allocated to. The broker's own
// type is not enough, because coupons and lending income are both listed as interest.
#pragma once

#include "files/statements/ibkr.hpp"

namespace tally {

// Classifies a row that is neither a dividend nor a dividend tax. Returns nullopt if the broker's type is unknown.
std::optional<ImportedFact> ibkr_row_fact(const IbkrCashRow& cash, const std::string& symbol, Time paid_at, Money amount);

}  // namespace tally
