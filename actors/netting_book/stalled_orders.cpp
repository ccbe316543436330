// The netting book's rules for a stalled order: when exits may bypass it, and when it is replaced or expires. An order is "in
// doubt" if it is unknown whether the broker has it. A member's `wish` holds its exit (`close`) and entry (`open`) quantities.
#include "actors/netting_book/stalled_orders.hpp"

#include <algorithm>

#include "actors/netting_book/execution.hpp"
#include "market/market_data/market_hours.hpp"

namespace tally::netting {
namespace {

// The time from which exits may bypass a stalled order. Time spent waiting for the market to open does not count for an
// acknowledged order. If the clock was set back, `formed_at` may be in the future, but the broker session has timed the stall
// correctly.
Time bypass_allowed_at(const NettingBook::State& state, const Batch& stalled, Time now) {
  if (stalled.in_doubt) return now;
  const Time sent_at = stalled.formed_at > now ? now + -order_stall_ns : stalled.formed_at;
  return time_after_open(sent_at, order_stall_ns, std::span(&state.closure, 1));
}

// The time at which all intents of an unfilled order in doubt have expired. Nullopt if any is an exit or never expires.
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

bool has_only_entries(const Batch& ordered) {
  return std::ranges::none_of(
      ordered.members, [&](const Member& member) { return on_side(member, ordered.side) && member.wish.close != Quantity{}; });
}

bool has_opposite_exit(const NettingBook::State& state, const Batch& ordered) {
  const auto opposes = [&](const Member& member) { return sign(member.wish.close) == (ordered.side == Side::buy ? -1 : 1); };
  const auto has_opposing_member = [&](const Batch& other) {
    return other.id != ordered.id && std::ranges::any_of(other.members, opposes);
  };
  return std::ranges::any_of(state.shared.waiting, opposes) || std::ranges::any_of(state.open, has_opposing_member);
}

}  // namespace

bool is_cash_bound(const Batch& batch) {
  return std::ranges::any_of(batch.members,
                             [](const Member& member) { return member.cash_bound && member.wish.open != Quantity{}; });
}

// Whether to cancel a stalled entry order and send it again. Replacing an order in doubt is risky, so that happens only after a
// rejected exit suggests that the broker has the order.
bool must_replace_stalled(const NettingBook::State& state, const Batch& ordered, Time now) {
  if (!ordered.stalled) return false;
  if (ordered.blocked_exit && has_only_entries(ordered)) return true;
  if (ordered.in_doubt) return false;
  if (ordered.side == Side::buy && !ordered.patient && !state.may_be_halted && is_cash_bound(ordered)) return true;
  return bypass_allowed_at(state, ordered, now) <= now && has_only_entries(ordered) && has_opposite_exit(state, ordered);
}

bool is_being_replaced(const Batch& ordered) {
  return ordered.stalled && ordered.cancel_requested && !all_want_it_cancelled(ordered) &&
         (has_only_entries(ordered) || is_cash_bound(ordered));
}

bool opposes_bypass(const NettingBook::State& state, const Member& member) {
  return member.wish.close == Quantity{} && std::ranges::any_of(state.open, [&](const Batch& batch) {
           return batch.bypasses && sign(batch.members.front().wish.close) == -sign(member.wish.open);
         });
}

bool exits_may_bypass(const NettingBook::State& state, Time now) {
  return shared_batch(state) && std::ranges::all_of(state.open, [&](const Batch& batch) {
           return batch.is_withdrawal() || (batch.stalled && bypass_allowed_at(state, batch, now) <= now);
         });
}

bool has_expired_in_doubt(const Batch& batch, Time now) {
  const std::optional<Time> expiry = expiry_in_doubt(batch);
  return expiry && *expiry <= now;
}

void watch_stalled_orders(const NettingBook::State& state, const Moment& moment, Output& out) {
  std::optional<Time> next;
  const auto schedule_check = [&](Time at) {
    if (at > moment.now) next = std::min(next.value_or(at), at);
  };
  for (const Batch& batch : state.open) {
    if (!batch.stalled) continue;
    if (!state.shared.waiting.empty()) schedule_check(bypass_allowed_at(state, batch, moment.now));
    schedule_check(expiry_in_doubt(batch).value_or(moment.now));
  }
  if (next && (state.stall_check_at <= moment.now || *next < state.stall_check_at))
    out(DeadlineSet{{NettingBook::kind, moment.self}, stall_deadline, *next});
}

}  // namespace tally::netting
