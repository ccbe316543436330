// Plausibility warnings for a split or dividend that is valid but may be mistyped. They never deny it, because it may be correct.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

constexpr bool has_plausibility_checks(FactKind kind) {
  return kind == FactKind::split || kind == FactKind::dividend || kind == FactKind::return_of_capital;
}

// Returns the warnings. `fact` must have its effective time set. `mark` is the product's current price, which may be newer than
// the treasury's. `holders` are those at a past effective time.
std::vector<std::string> plausibility_warnings_for(const TreasuryState& state, AccountFact fact,
                                                   const std::optional<MarkCaptured>& mark,
                                                   const std::optional<std::vector<FactHolder>>& holders = {});

}  // namespace tally
