// Signs that a valid fact was mistyped. None of them denies it, because each can also be true.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

constexpr bool may_be_questioned(FactKind kind) {
  return kind == FactKind::split || kind == FactKind::dividend || kind == FactKind::return_of_capital;
}

// `fact` has its effective time. `mark` is the product's present price, which may be newer than the treasury's.
std::vector<std::string> questions_about(const TreasuryState& state, AccountFact fact, const std::optional<MarkCaptured>& mark);

}  // namespace tally
