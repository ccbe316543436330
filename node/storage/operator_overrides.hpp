// Operator overrides of limits, budgets and fees (`tally risk set`, `tally risk budget`, `tally fee set`). An override survives a
// profile change unless the profile changes that same setting.
#pragma once

#include <optional>

#include "actors/risk_authority/state.hpp"
#include "messages/message.hpp"

namespace tally {

struct StartingPoint;

// The change that restores the overrides, to be recorded after `after` in the same entry. `before` and `after` are the profile's
// previous and current settings. Returns nothing if no override applies.
std::optional<ChangeLimits> limits_to_keep(const RiskState& state, const ChangeLimits& before, const ChangeLimits& after);
std::optional<ChangeBudgets> budgets_to_keep(const RiskState& state, const ChangeBudgets& before, const ChangeBudgets& after);
// Calls limits_to_keep() or budgets_to_keep(), depending on the type of the profile's command.
std::optional<Message> overrides_to_keep(const RiskState& state, const StartingPoint& point, const Message& command);

// Whether the list has terms for the same kind of fee, investor and source.
bool lists_fee(const std::vector<FeeTerms>& list, const FeeTerms& fee);
// A profile sends only the terms that have changed. This adds those that it sent earlier.
SetFeeTerms with_earlier_terms(SetFeeTerms command, const std::optional<SetFeeTerms>& earlier);

// Describes how `after` changes the limits in force: "leverageMax 5 -> 7, drawdownMax 0.5 -> none".
std::string changed_limits(const RiskState& state, const ChangeLimits& after);

}  // namespace tally
