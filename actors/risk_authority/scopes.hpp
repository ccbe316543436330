// Trading halts limited to a signal source, an investor or a subscription, and the entries that they deny.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/risk_authority/state.hpp"

namespace tally {

// A human-readable name, such as "investor ann" or "the account".
std::string text_of(const TradingScope& scope);

// Returns the active halt with exactly this scope, or null. For the account scope, only an operator's halt counts.
const Halt* halt_of(const RiskState& state, const TradingScope& scope);

// Returns the subscriptions in the scope, sorted by id.
std::vector<SubscriptionId> subscriptions_in(const RiskState& state, const TradingScope& scope);

// The entries of a batch that are denied by a scoped halt or a switched-off strategy, with one denial per rule. `rest` is the
// batch without these entries.
struct StoppedOpenings {
  std::vector<RiskRejected> denials;
  NettingBatchFormed rest;
};
// Returns nullopt in the usual case that no entry is denied.
std::optional<StoppedOpenings> stopped_openings(const RiskState& state, const NettingBatchFormed& batch);

}  // namespace tally
