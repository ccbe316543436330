// The reconciliation check before a period's statements are sealed: whether sealing is refused, and what the statements must
// disclose.
#pragma once

#include "actors/treasury/valuation.hpp"

namespace tally {

std::optional<FactRefusal> check_seal(const TreasuryState& state, const SealCheck& check);

// The disclosure that is appended to the seal's note. Empty if the broker agrees with the books.
std::string seal_remark(const TreasuryState& state, const SealCheck& check, Time period_end);

}  // namespace tally
