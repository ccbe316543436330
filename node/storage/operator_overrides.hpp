// Operator overrides of limits and budgets (`tally risk set`, `tally risk budget`). An override survives a profile change unless
// the profile changes that same setting.
#pragma once

#include <optional>

#include "actors/risk_authority/state.hpp"
#include "messages/risk.hpp"

namespace tally {

// The change that restores the overrides, to be recorded after `now` in the same entry. `before` and `now` are the profile's
// previous and current settings. Returns nothing if no override applies.
std::optional<ChangeLimits> limits_to_keep(const RiskState& state, const ChangeLimits& before, const ChangeLimits& now);
std::optional<ChangeBudgets> budgets_to_keep(const RiskState& state, const ChangeBudgets& before, const ChangeBudgets& now);

// Describes how `now` changes the limits in force: "leverageMax 5 -> 7, drawdownMax 0.5 -> none".
std::string changed_limits(const RiskState& state, const ChangeLimits& now);

}  // namespace tally
