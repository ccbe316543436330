// Guard that refuses a withdrawal while the investor's equity, which limits it, cannot be determined.
#pragma once

#include <set>
#include <string>

#include "node/account/admission/admit.hpp"

namespace tally {

// Returns an error if the investor's equity is uncertain. Returns an empty string otherwise, or if the withdrawal's key was
// already processed. Equity is uncertain if the investor has a position whose price may be stale, or that has an open
// reconciliation break. A price may be stale if the venue is unreachable (`prices_known` is false) or the product is in
// `unpriced`.
std::string worth_in_doubt(const Journal& journal, Symbol account, const WithdrawFunds& withdrawal, bool prices_known,
                           const std::set<ProductId>& unpriced = {});

// Applies the guard to a withdrawal, its approval, or a fee charge. For an approval, also sets the investor whose prices it
// needs.
std::string refusal_by_valuation(Message& command, AdmissionContext& context);

}  // namespace tally
