// The position size that backtests, `tally init` and the console use if the user chooses none.
#pragma once

#include <algorithm>

#include "messages/ledger.hpp"
#include "messages/strategies.hpp"

namespace tally::strategy {

// Whether every entry has a stop ratio. Returns nullopt for a strategy written as code, whose stops are known only at run time.
inline std::optional<bool> rules_have_stops(const StrategyDefinition& definition) {
  if (definition.rules.empty()) return std::nullopt;
  return std::ranges::none_of(definition.rules, [](const StrategyRules& rules) { return rules.stop_loss_ratio.empty(); });
}

// If every entry has a stop ratio, each trade risks 1 % of the capital. Otherwise, and for a member of a subscription group, each
// trade invests all of the capital.
inline SubscriptionTerms default_sizing(bool has_stops, bool is_group = false) {
  const bool by_stop = has_stops && !is_group;
  return {by_stop ? Ratio::parse("0.01") : Ratio::whole(1), Ratio::whole(1), {}, {}, by_stop};
}

}  // namespace tally::strategy
