// Tracks when each part of a drift (reconciliation break) arose. A "step" is the change that one broker report made to the drift.
#include "actors/rules/accounting/drift_dates.hpp"

#include <algorithm>

#include "market/lots/lots.hpp"

namespace tally::accounting {
namespace {

// Nets `added` against the latest steps of the opposite sign. If a drift shrinks without a reported trade, a late booking has
// explained that quantity, so it was never a real difference.
void net_against_latest_steps(std::vector<DriftStep>& steps, DriftStep& added) {
  while (!steps.empty() && sign(steps.back().quantity) * sign(added.quantity) < 0) {
    if (abs(steps.back().quantity) > abs(added.quantity)) added.at = steps.back().at;
    added.quantity += steps.back().quantity;
    steps.pop_back();
  }
}

Int128 size_of_step(const DriftStep& step) { return step.quantity.units() + step.amount.units(); }  // one of them is zero

}  // namespace

void record_drift(DriftDates& dates, const DriftDetected& detected) {
  if (detected.kind == DriftKind::target_residual) return;
  const DriftOrigin origin = detected.origin.value_or(DriftOrigin{0, detected.at, detected.at, {}, {}, {}});
  std::vector<DriftStep>& steps = dates.open[detected.drift];
  const bool is_part_of_superseded = origin.replaces == 0 && origin.first_at != origin.last_at && !dates.superseded.empty();
  if (is_part_of_superseded || origin.replaces != 0) steps = dates.superseded;
  if (is_part_of_superseded) return;
  const bool is_cash = detected.kind == DriftKind::cash;
  DriftStep added{origin.last_at, is_cash ? Quantity{} : detected.difference, is_cash ? detected.amount : Money{}};
  if (steps.size() == drift_steps_max) steps.pop_back();
  for (const DriftStep& step : steps) {
    added.quantity -= step.quantity;
    added.amount -= step.amount;
  }
  if (!origin.cash) net_against_latest_steps(steps, added);
  if (size_of_step(added) != 0) steps.push_back(added);
}

void record_drift(DriftDates& dates, const DriftResolved& resolved) {
  auto drift = dates.open.extract(resolved.drift);
  if (!drift || resolved.reverses != 0) return;
  if (resolved.resolution == DriftResolution::superseded) dates.superseded = std::move(drift.mapped());
  if (resolved.resolution != DriftResolution::assigned) return;
  if (dates.assigned.size() == assigned_drifts_max) dates.assigned.erase(dates.assigned.begin());
  dates.assigned.insert(std::move(drift));
}

std::vector<DriftStep> steps_of(const DriftDates& dates, const DriftResolved& resolved) {
  const bool is_cash = resolved.kind == DriftKind::cash;
  const DriftStep single_step{resolved.at, is_cash ? Quantity{} : resolved.quantity,
                              is_cash ? resolved.amount : -notional(resolved.price, resolved.quantity, multiplier_of(resolved))};
  // One journal entry may assign more parts of a drift than `assigned` can hold. The parts have consecutive numbers and the same
  // steps, so the next retained part can replace an evicted one.
  const auto assignment =
      resolved.reverses != 0 ? dates.assigned.find(resolved.reverses) : dates.assigned.lower_bound(resolved.drift);
  if (assignment == dates.assigned.end()) return {single_step};
  Int128 total = 0, cumulative_size = 0;
  for (const DriftStep& step : assignment->second) total += size_of_step(step);
  if (total == 0) return {single_step};
  std::vector<DriftStep> steps;
  DriftStep allocated;
  for (const DriftStep& step : assignment->second) {
    cumulative_size += size_of_step(step);
    const DriftStep sum{step.at, Quantity::from_units(prorated_units(single_step.quantity.units(), cumulative_size, total)),
                        Money::from_units(prorated_units(single_step.amount.units(), cumulative_size, total))};
    steps.push_back({step.at, sum.quantity - allocated.quantity, sum.amount - allocated.amount});
    allocated = sum;
  }
  return steps;
}

}  // namespace tally::accounting
