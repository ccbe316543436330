// Checks that the batches of a netting book allocate exactly what was traded, and to each member at most what its intent
// requests.
#include "actors/netting_book/invariants.hpp"

#include <algorithm>

namespace tally {
namespace {

std::string_view broken_invariant_of_totals(const Batch& batch) {
  if (batch.crossed < 0 || batch.filled < 0 || batch.leaves() < 0) return "a batch trades no more than its members request";
  const auto is_per_member = [&](const auto& column) { return column.empty() || column.size() == batch.members.size(); };
  const bool executes = batch.phase == BatchPhase::ordered || batch.phase == BatchPhase::ended;
  if (batch.shares.size() != (executes ? batch.members.size() : 0) || !is_per_member(batch.kept) || !is_per_member(batch.costs))
    return "an executing batch has one allocation for each member";
  return {};
}

std::string_view broken_invariant_of_members(const Batch& batch) {
  const Member* previous = nullptr;
  for (const Member& member : batch.members) {
    if (previous && !(previous->wish.intent < member.wish.intent)) return "a batch lists each intent once, in order";
    previous = &member;
    const Quantity size = quantity_of(member.lots, batch.lot), wanted = member.wanted();
    if (size < std::min(wanted, Quantity{}) || size > std::max(wanted, Quantity{})) return "a member's lots fit its intent";
  }
  return {};
}

std::string_view broken_invariant_of_allocations(const Batch& batch) {
  if (batch.shares.empty()) return {};
  Int128 weight = 0, allotted = 0, opposite = 0;
  for (std::size_t i = 0; i < batch.members.size(); ++i) {
    const Share& share = batch.shares[i];
    const std::int64_t lots = std::abs(batch.members[i].lots);
    const bool is_ordered = on_side(batch.members[i], batch.side);
    if (share.weight != (is_ordered ? lots : 0) || share.allotted < 0 || share.allotted > share.weight)
      return "no member is allocated more than its intent";
    weight += share.weight;
    allotted += share.allotted;
    if (!is_ordered) opposite += lots;
  }
  if (weight != batch.weight) return "a batch's size is the sum of its members' lots";
  if (allotted != batch.given()) return "a batch's allocations add up to its crossed and filled lots";
  if (opposite != batch.crossed) return "both sides of a cross are equal";
  Money notional;
  for (const FilledCost& cost : batch.costs) notional += cost.notional;
  if (notional != batch.cost.notional) return "a batch's cost is the sum of its members' costs";
  return {};
}

std::string_view broken_invariant_of_batch(const Batch& batch) {
  for (const auto check : {broken_invariant_of_totals, broken_invariant_of_members, broken_invariant_of_allocations})
    if (const std::string_view broken = check(batch); !broken.empty()) return broken;
  return {};
}

}  // namespace

std::string_view broken_invariant(const NettingBook::State& state) {
  if (!state.undivided.empty()) return "each fill is allocated at once, or becomes a drift";
  const auto is_shared = [](const Batch& batch) { return batch.id.kind == BatchKind::shared; };
  if (std::ranges::count_if(state.open, is_shared) > 1) return "at most one shared batch is open";
  for (const Batch& batch : state.open) {
    if (batch.id.number > (is_shared(batch) ? state.shared : state.withdrawals).formed) return "each batch has been counted";
    if (const std::string_view broken = broken_invariant_of_batch(batch); !broken.empty()) return broken;
  }
  for (const Batch& batch : state.ended)  // their members were checked while they were open
    if (const std::string_view broken = broken_invariant_of_totals(batch); !broken.empty()) return broken;
  if (!state.protection) return {};
  for (const StopOrder& order : state.protection->orders)
    if (const std::string_view broken = broken_invariant_of_batch(order.batch); !broken.empty()) return broken;
  return {};
}

}  // namespace tally
