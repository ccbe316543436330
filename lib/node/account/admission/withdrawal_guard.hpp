// Guard that refuses a withdrawal while the investor's equity, which limits it, cannot be determined.
#pragma once

#include <set>
#include <string>

#include "node/account/admission/admit.hpp"

namespace tally {

// Returns the refusal, or an empty string if the withdrawal can be evaluated or its key was already processed. `prices_known`
// means that the venue is reachable. Otherwise the last price may be stale, which matters only if the investor has a position.
// The same holds for a position in one of the `unpriced` products.
std::string worth_in_doubt(const Journal& journal, Symbol account, const WithdrawFunds& withdrawal, bool prices_known,
                           const std::set<ProductId>& unpriced = {});

// The same for a withdrawal, its approval, or a charge of fees. An approval is also told whose prices it needs.
std::string refusal_by_valuation(Message& command, AdmissionContext& context);

}  // namespace tally
