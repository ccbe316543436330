// The invariants of the transfers entity's state, which hold between any two inputs.
#pragma once

#include <algorithm>
#include <set>
#include <string_view>
#include <tuple>

#include "actors/transfers/transfers.hpp"

namespace tally {

// Returns the first invariant that does not hold, or an empty text.
inline std::string_view broken_invariant(const TransfersState& state) {
  std::set<std::tuple<InvestorId, std::string_view, TransferKind>> payments;
  for (const auto& [number, transfer] : state.open) {
    if (!transfer.is_open() || state.closed.contains(number)) return "a transfer is either open or closed";
    if (number > (transfer.is_automatic() ? first_automatic_transfer - 1 + state.automatic : state.transfers))
      return "each transfer has been counted";
    if (transfer.kind <= TransferKind::withdrawal && (transfer.amount <= Money{} || transfer.investor.empty()))
      return "a payment has an amount and an investor";
    if (transfer.status == TransferStatus::requested && (!transfer.awaits_approval() || !transfer.expires_at))
      return "a request waits for an approval, and expires";
    if (transfer.status >= TransferStatus::approved &&
        !payments.emplace(transfer.investor, transfer.key.text(), transfer.kind).second)
      return "a payment has one open transfer";
  }
  if (state.closed.size() > Transfers::closed_max) return "the closed transfers are bounded";
  if (!std::ranges::all_of(state.matched, [&](std::uint64_t number) { return state.closed.contains(number); }))
    return "a transfer that the balance has posted is closed";
  return {};
}

inline bool is_costly_to_check(const TransfersState& state) { return state.open.size() + state.matched.size() > 64; }

}  // namespace tally
