// The position size that backtests, `tally init` and the console use if the user chooses none.
#pragma once

#include <algorithm>

#include "messages/ledger.hpp"
#include "messages/strategies.hpp"

namespace tally::strategy {

// Whether every entry has a stop ratio. None for a program, which shows that only when it runs.
inline std::optional<bool> rules_have_stops(const StrategyDefinition& definition) {
  if (definition.rules.empty()) return std::nullopt;
  return std::ranges::none_of(definition.rules, [](const StrategyRules& rules) { return rules.stop_loss_ratio.empty(); });
}

// If every entry has a stop ratio, it risks 1 % of the capital. Otherwise, and in a group's slot, it invests all of it.
inline SubscriptionTerms default_sizing(bool has_stops, bool is_group = false) {
  const bool by_stop = has_stops && !is_group;
  return {by_stop ? Ratio::parse("0.01") : Ratio::whole(1), Ratio::whole(1), {}, {}, by_stop};
}

}  // namespace tally::strategy
