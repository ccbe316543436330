// An investment plan copied from an investor's current allocation, for the command line and the API.
#pragma once

#include "actors/treasury/treasury.hpp"
#include "node/account/admission/position_trail.hpp"
#include "node/client/plan_answers.hpp"

namespace tally {

// The plan that was set, or held for approval, under this key.
inline std::optional<InvestmentPlan> plan_recorded_under(AccountDryRun& trial, const IdempotencyKey& key) {
  std::optional<InvestmentPlan> plan;
  if (!trial.reading().state<Treasury>(trial.account()).bookings.keys.find(fingerprint_of(key.text()))) return plan;
  for_each_entry_backwards(trial.journal(), trial.account(), trial.journal().committed(trial.account()), [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* set = get_if<PlanSet>(&event.body); set && set->key == key) plan = set->plan;
      if (const auto* held = get_if<BookingHeld>(&event.body); held && held->key == key && held->plan) plan = held->plan->plan;
    }
    return !plan;
  });
  return plan;
}

// Builds a plan with the weights of `investor`'s current allocation. A retry reuses the original weights, because prices have
// moved since. `waits` overrides the plan's `waits_for_signal` setting. If it is unset, an existing plan keeps its setting.
inline InvestmentPlan copied_plan(AccountDryRun& trial, const SetPlan& command, InvestorId investor, std::optional<bool> waits) {
  InvestmentPlan plan{command.plan.name, parts_of_investor(trial, investor)};
  const auto& offered = trial.reading().state<Treasury>(trial.account()).plans.offered;
  if (const auto first = plan_recorded_under(trial, command.key)) {
    for (std::size_t i = 0; i < std::min(plan.parts.size(), first->parts.size()); ++i)
      plan.parts[i].weight = first->parts[i].weight;
    plan.waits_for_signal = first->waits_for_signal;
  } else if (offered.contains(plan.name)) {
    plan.waits_for_signal = offered.at(plan.name).waits_for_signal;
  }
  if (waits) plan.waits_for_signal = *waits;
  return plan;
}

}  // namespace tally
