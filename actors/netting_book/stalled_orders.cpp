#include "actors/netting_book/stalled_orders.hpp"

#include <algorithm>

#include "market/market_data/market_hours.hpp"

namespace tally::netting {
namespace {

// An acknowledged order that waits for the open has not stalled.
Time bypassed_from(const NettingBook::State& state, const Batch& stalled) {
  if (stalled.in_doubt) return stalled.formed_at;
  return time_after_open(stalled.formed_at, order_stall_ns, std::span(&state.closure, 1));
}

std::optional<Time> expiry_in_doubt(const Batch& batch) {
  if (!batch.in_doubt || batch.filled > 0) return std::nullopt;
  Time last;
  for (const Member& member : batch.members) {
    if (!on_side(member, batch.side)) continue;
    if (member.wish.close != Quantity{} || member.expires_at == Time{}) return std::nullopt;
    last = std::max(last, member.expires_at);
  }
  return last;
}

}  // namespace

bool exits_may_bypass(const NettingBook::State& state, Time now) {
  return shared_batch(state) && std::ranges::all_of(state.open, [&](const Batch& batch) {
           return batch.is_withdrawal() || (batch.stalled && bypassed_from(state, batch) <= now);
         });
}

bool has_expired_in_doubt(const Batch& batch, Time now) {
  const std::optional<Time> expiry = expiry_in_doubt(batch);
  return expiry && *expiry <= now;
}

void watch_stalled_orders(const NettingBook::State& state, const Moment& moment, Output& out) {
  std::optional<Time> next;
  const auto await = [&](Time at) {
    if (at > moment.now) next = std::min(next.value_or(at), at);
  };
  for (const Batch& batch : state.open) {
    if (!batch.stalled) continue;
    if (!state.shared.waiting.empty()) await(bypassed_from(state, batch));
    await(expiry_in_doubt(batch).value_or(moment.now));
  }
  if (next && (state.stall_check_at <= moment.now || *next < state.stall_check_at))
    out(DeadlineSet{{NettingBook::kind, moment.self}, stall_deadline, *next});
}

}  // namespace tally::netting
