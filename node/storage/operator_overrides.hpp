// Limits and budgets that a person set (`tally risk set`, `risk budget`) stay as they are where a changed profile says of them
// what it said before.
#pragma once

#include <optional>

#include "actors/risk_authority/state.hpp"
#include "messages/risk.hpp"

namespace tally {

// What is to be said after `now`, the profile's word, in the same entry, where its last word was `before`; nothing where nobody
// set anything else.
std::optional<ChangeLimits> limits_to_keep(const RiskState& state, const ChangeLimits& before, const ChangeLimits& now);
std::optional<ChangeBudgets> budgets_to_keep(const RiskState& state, const ChangeBudgets& before, const ChangeBudgets& now);

// "leverageMax 5 -> 7, drawdownMax 0.5 -> none": what becomes of the limits in force.
std::string changed_limits(const RiskState& state, const ChangeLimits& now);

}  // namespace tally
