// The state of reconciliation at a seal: when it prevents the seal, and what every statement must say about it.
#pragma once

#include "actors/treasury/valuation.hpp"

namespace tally {

std::optional<FactRefusal> check_seal(const TreasuryState& state, const SealCheck& check);

// The end of the seal's note. It is empty if the broker agrees with the books.
std::string seal_remark(const TreasuryState& state, const SealCheck& check, Time period_end);

}  // namespace tally
