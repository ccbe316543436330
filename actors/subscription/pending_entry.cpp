// Entries that met a temporary obstacle.
//
//   intent --released--> EntryDeferred --> pending --EntriesDue--> a new intent, or EntryExpired
//
// Only released quantity is retried, so an order in doubt never is. A group's member keeps its slot and its capital meanwhile.
#include <algorithm>

#include "actors/entry_obstacles.hpp"
#include "actors/resolved_order.hpp"
#include "actors/rule_changes.hpp"
#include "actors/subscription/wishes.hpp"

namespace tally {
namespace wishes {
namespace {

constexpr std::int64_t longest_closure_ns = 7 * ns_per_day;

// An order that is queued for the open outlives its signal's expiry. So does its renewal after a split, until the market trades.
bool has_lapsed(const Subscription::Heard& signal, const EntriesDue& due, Time now) {
  return now > *signal.expires_at || (signal.renewed && due.mark_at > std::max(signal.at, signal.price_at));
}

// Other subscriptions close an opposite position in the same intent as the entry.
bool must_wait_for_exit(const State& state) {
  const bool exits_first = stages_entries(state) && unwanted(state) && closable(state, held(state));
  return works(state) || converting(state) || state.withdrawal || exits_first;
}

void emit_deferral(const State& state, const RuleId& obstacle, Quantity target, Time retry_at, const Moment& moment,
                   Outlet& out) {
  const Time expires_at = *state.heard->expires_at;
  out(EntryDeferred{SubscriptionId(moment.self), state.deferrals + 1, state.product, state.heard->key, obstacle, target,
                    std::min(retry_at, expires_at), expires_at, moment.now});
}

// A part of the entry may have been filled. The position then grows to the smaller of its old and its new size.
void retry_entry(const State& state, const Moment& moment, Outlet& out) {
  IntentCreated intent = next_intent(state, moment, IntentReason::signal, state.heard->key);
  Sized sized = size_entry(state, state.price, intent.virtual_capital, is_stale(*state.heard, moment), moment);
  if (sign(held(state)) != state.heard->direction.value) {
    intent.close = -held(state);
    return emit_entry(state, std::move(intent), sized, moment, out);
  }
  intent.target = state.position;
  if (sized.rule.empty()) {
    const Quantity missing = std::min(abs(sized.quantity), abs(state.pending->target)) - abs(state.position);
    const Int128 lots = missing.units() / state.lot.units();
    sized.quantity = Quantity::from_units(lots * state.lot.units() * sign(state.position));
    if (lots <= 0) sized = {{}, rules::below_min_lot, "the rest of the entry is less than one lot at the current price"};
  }
  emit_entry(state, std::move(intent), sized, moment, out);
}

// follow_up() reports it.
void note_cancellation(State& state, const RuleId& rule) { state.cancelled = {{{}, state.product, state.heard->key, rule}}; }

}  // namespace

void expire_entry(const State& state, const RuleId& obstacle, const Moment& moment, Outlet& out) {
  out(EntryExpired{SubscriptionId(moment.self), state.product, state.heard->key, obstacle});
}

bool defer_entry(const State& state, const RuleId& rule, std::string_view reason, Quantity target, const Moment& moment,
                 Outlet& out) {
  if (!keeps_entries_pending(moment.rules) || !state.heard || !state.heard->expires_at || !state.terms.active || state.ended)
    return false;
  const EntryObstacle* obstacle = temporary_obstacle(rule, reason);
  if (!obstacle) return false;
  const RuleId code(obstacle->code);
  if (moment.now >= *state.heard->expires_at) {
    expire_entry(state, code, moment, out);
    return false;
  }
  const auto failed = state.failures.find(code);
  emit_deferral(state, code, target, moment.now + obstacle->delay_ns(failed == state.failures.end() ? 0 : failed->second), moment,
                out);
  return true;
}

void defer_released_entry(const State& state, const RuleId& rule, std::string_view reason, const Moment& moment, Outlet& out) {
  const Subscription::Intent& intent = *state.intent;
  if (!opens(intent) || intent.cancelling || !state.heard || sign(intent.open) != state.heard->direction.value) return;
  if (rule == rules::entry_expired && !intent.newer_signal) return expire_entry(state, {}, moment, out);
  const Quantity rest = intent.new_shares == 0 ? outstanding(state) : rest_after_conversion(state);
  defer_entry(state, rule, reason, state.position + rest, moment, out);
}

// A renewed order and a group's entry after a holiday are created after the signal's expiry.
Time expiry_in_book(const State& state, const Moment& moment) {
  return state.heard->has_window ? std::max(state.heard->expires_at.value_or(moment.now), moment.now) : Time{};
}

void withdraw_intent(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::Intent& intent = *state.intent;
  if (!keeps_entries_pending(moment.rules) || !opens(intent) || intent.withdrawn ||
      (intent.cancelling && !state.heard->has_window))
    return supersede_intent(state, moment, out);
  out(IntentCancelRequested{intent_id(moment, intent.number), state.product, moment.now});
}

bool resume_after_exit(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::PendingEntry& pending = *state.pending;
  if (pending.obstacle.text() != exit_open_code || pending.retry_at <= moment.now || must_wait_for_exit(state)) return false;
  emit_deferral(state, pending.obstacle, pending.target, moment.now, moment, out);
  return true;
}

void end_pending_entry(State& state, const RuleId& rule, std::string reason) {
  if (state.pending || state.rolled_expiry) note_cancellation(state, rule);
  if (state.pending || state.rolled_expiry) state.missed = Subscription::MissedEntry{rule, std::move(reason)};
  if (state.rolled_expiry) state.rolling = false;
  if (state.heard) state.heard->expires_at.reset();
  state.rolled_expiry.reset();
  state.pending.reset();
}

void roll_pending_entry(State& state) {
  if (!state.pending) return;
  if (sign(held(state)) != state.heard->direction.value) state.rolled_expiry = state.heard->expires_at;
  state.pending.reset();
}

void note_released_entry(State& state, const IntentReleased& released) {
  if (released.reason.starts_with(resolved_order_prefix) || state.rejection.starts_with(resolved_order_prefix)) {
    state.missed = {RuleId("ORDER_RESOLVED"), "an operator ended its order. `tally subscription enter` sends a new one"};
    return;
  }
  if (state.intent->cancelling || !state.heard->has_window) return;
  if (state.intent->new_shares != 0 && !state.intent->newer_signal)
    state.heard->split_size = abs(state.position + rest_after_conversion(state));
  else if (released.rule.text() == order_cancelled_code)
    state.heard->split_size = abs(state.position + outstanding(state));
}

void convert_waiting_entry(State& state, const PositionsConverted& split) {
  const auto convert = [&](Quantity& size) { size = Quantity::from_units(size.units() * split.new_shares / split.old_shares); };
  if (state.pending) {
    convert(state.pending->target);
    state.heard->split_size = abs(state.pending->target);
  } else if (state.heard) {
    convert(state.heard->split_size);
  }
}

void renew_entry_after_split(const State& state, const Moment& moment, Outlet& out) {
  if (state.pending || !state.missed || state.missed->rule.text() != order_cancelled_code) return;
  const Subscription::Heard& signal = *state.heard;
  const bool has_entered = sign(state.position + outstanding(state)) == signal.direction.value && !unwanted(state);
  if (signal.split_size == Quantity{} || has_entered || state.stage != Subscription::Stage::none || !signal.expires_at) return;
  const Quantity target = signal.direction.value > 0 ? signal.split_size : -signal.split_size;
  if (moment.now < *signal.expires_at) {
    defer_entry(state, RuleId(split_code), {}, target, moment, out);
  } else if (const Time until = signal.at + longest_closure_ns; moment.now + ns_per_s < until && !state.ended) {
    out(EntryDeferred{SubscriptionId(moment.self), state.deferrals + 1, state.product, signal.key, RuleId(split_code), target,
                      moment.now + ns_per_s, until, moment.now});
  }
}

}  // namespace wishes

void Subscription::decide(const State& state, const EntriesDue& due, const Moment& moment, Out<Events>& out) {
  using namespace wishes;
  if (due.product != state.product) return;
  if (state.pending && has_lapsed(*state.heard, due, moment.now)) {
    expire_entry(state, state.pending->obstacle, moment, out);
  } else if (state.pending) {
    if (enforce_loss_limit(state, moment, out)) return;
    if (!must_wait_for_exit(state)) return retry_entry(state, moment, out);
    // The book then reports the end of the exit.
    if (defer_entry(state, RuleId(exit_open_code), {}, state.pending->target, moment, out)) supersede_intent(state, moment, out);
  }
  if (state.flat_retries > 0) retry_exit(state, moment, out);
}

// A halt reaches the book directly. follow_up() frees the slot.
void Subscription::decide(const State& state, const EntriesCancelled& cancelled, const Moment& moment, Out<Events>& out) {
  using namespace wishes;
  if (cancelled.rule == rules::withdrawal && works(state) && opens(*state.intent) && state.heard->has_window)
    withdraw_intent(state, moment, out);
}

// A staged entry starts again from its first step, which follow_up() takes.
void Subscription::evolve(State& state, const EntriesDue& due) {
  using namespace wishes;
  if (!state.pending || due.product != state.product) return;
  see_price(state, due.mark, due.mark_source, due.mark_at);
  if (!state.currency_differs) see_rate(state, rate_or_zero(due.rate));
  state.lot = due.lot;
  if (!stages_entries(state) || closable(state, held(state)) || must_wait_for_exit(state) ||
      has_lapsed(*state.heard, due, due.at))
    return;
  state.pending.reset();
  state.stage = Stage::due;
}

void Subscription::evolve(State& state, const EntryDeferred& deferred) {
  state.deferrals = deferred.number;
  if (is_for_exit(deferred)) return;
  state.pending = PendingEntry{deferred.obstacle, deferred.target, deferred.retry_at};
  state.heard->renewed = state.heard->renewed || state.heard->expires_at < deferred.expires_at;
  state.heard->expires_at = deferred.expires_at;
  state.stage = Stage::none;
  ++state.failures[deferred.obstacle];
  if (state.slot) state.slot->granted = state.slot->status == SlotStatus::held;
}

void Subscription::evolve(State& state, const EntryExpired& expired) {
  state.pending.reset();
  state.heard->expires_at.reset();
  if (const EntryObstacle* obstacle = temporary_obstacle(expired.obstacle))
    state.missed = MissedEntry{rules::entry_expired, "the entry expired. Last obstacle: " + std::string(obstacle->text)};
  else if (state.missed && state.missed->rule == rules::entry_expired && state.missed->reason.empty())
    state.missed->reason = "the entry expired while it waited for another order in the product";
}

void Subscription::evolve(State& state, const EntriesCancelled& cancelled) {
  const char* reason = cancelled.rule == rules::withdrawal ? rules::withdrawal_text
                                                           : "a halt, a flatten or a switched-off strategy cancelled the entry";
  if (state.stage != Stage::none || wishes::works(state)) state.missed = MissedEntry{cancelled.rule, reason};
  if (state.stage != Stage::none) wishes::note_cancellation(state, cancelled.rule);
  if (wishes::works(state) && state.heard && state.heard->has_window && !held_flat(state)) state.intent->newer_signal = false;
  state.stage = Stage::none;
  wishes::end_pending_entry(state, cancelled.rule, reason);
}

}  // namespace tally
