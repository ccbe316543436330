#include "actors/treasury/protection/shortfall_cover.hpp"

#include <algorithm>
#include <ranges>

namespace tally {
namespace {

bool has_stake(const TreasuryState& state, const InvestorAccount& account) {
  return !account.positions.empty() || !account.foreign.empty() ||
         account.cash - account.buffer + account.unpaid >= state.minimum_unit;
}

// A name alone covers nothing.
bool has_guarantor(const TreasuryState& state) {
  if (!state.guarantor || state.leavers.contains(*state.guarantor)) return false;
  const auto index = state.account_index.find(*state.guarantor);
  return index != state.account_index.end() && !state.insolvent.contains(index->second) &&
         has_stake(state, state.accounts[index->second]);
}

bool has_several_investors(const TreasuryState& state) {
  int count = 0;
  return std::ranges::any_of(state.accounts, [&](const auto& account) { return has_stake(state, account) && ++count > 1; });
}

}  // namespace

LoanKinds uncovered_loans(const TreasuryState& state) {
  const InstructionRegister& instructions = state.instructions;
  if (!instructions.needs_cover.any() || instructions.in_force.close_out.enabled || has_guarantor(state)) return {};
  return has_several_investors(state) ? instructions.needs_cover : LoanKinds{};
}

VenuePermissionsApplied permissions_for_all(const TreasuryState& state) {
  return {state.permissions_applied + 1, state.allows_short, state.allows_credit,
          std::views::keys(state.subscription_index) | std::ranges::to<std::vector>(), uncovered_loans(state)};
}

}  // namespace tally
