// Pending entries: positions whose opening waits for a retry after a temporary obstacle.
// `state.heard` is the latest signal, works() is true while an intent (a requested trade) is open, and unwanted() is true if the
// position does not match the latest signal.
//
//   intent --released--> EntryDeferred --> pending --EntriesDue--> a new intent, or EntryExpired
//
// Only a quantity that was returned unfilled is retried, so an order in doubt is never duplicated. A group's member keeps its
// slot and its capital while it waits.
#include <algorithm>
#include <array>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/rules/epoch.hpp"
#include "actors/rules/resolved_order.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/subscription/wishes.hpp"
#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {
namespace wishes {
namespace {

constexpr std::int64_t longest_closure_ns = 7 * ns_per_day;

// Whether the entry has expired. An order queued for the open outlasts its signal's expiry. If a split cancels that order, its
// replacement is therefore valid until the market trades again.
bool has_entry_expired(const Subscription::Heard& signal, const EntriesDue& due, Time now) {
  return now > *signal.expires_at || (signal.renewed && due.mark_at > std::max(signal.at, signal.price_at));
}

// Only a staged entry (staged_entry.cpp) closes an opposite position first. Other entries close it in the same intent.
bool must_wait_for_exit(const State& state) {
  const bool exits_first = stages_entries(state) && unwanted(state) && closable(state, held(state));
  return works(state) || converting(state) || state.withdrawal || exits_first;
}

// Returns the reduced target for a retry after the broker has reported insufficient funds, or nullopt to stop retrying.
std::optional<Quantity> smaller_target(const State& state, Quantity target) {
  constexpr std::array percent_kept{98, 95, 90, 75};  // of the rejected quantity
  const std::uint32_t failures = failures_of(state, order_obstacle::insufficient_funds);
  if (failures >= percent_kept.size()) return std::nullopt;
  const Quantity filled = sign(held(state)) == sign(target) ? state.position : Quantity{};
  const Quantity rest = in_whole_lots(state, Quantity::from_units((target - filled).units() * percent_kept[failures] / 100));
  return rest == Quantity{} ? std::nullopt : std::optional(filled + rest);
}

// Records the size of an entry that waits for a quote, so that its retry uses the same size. An obstacle that makes the sizing
// price stale clears that size.
void record_deferred_size(State& state, const EntryDeferred& deferred) {
  Subscription::Heard& signal = *state.heard;
  const std::string_view code = deferred.obstacle.text();
  const bool awaits_open =
      code == order_obstacle::market_closed && state.quote && state.intent && state.intent->open == Quantity{};
  if (awaits_open && state.quote->status == QuoteStatus::queueing) signal.awaited_open = deferred.retry_at;
  if (awaits_open || code == Code::QUOTE_MISSING) signal.uncapped_size = abs(deferred.target);
  // The netting book returned this entry because a stalled order delayed it. It may have no cash cap, so it must be sized again
  // to respect the leverage limit.
  if (code == Code::QUOTE_MISSING && state.intent && state.intent->open != Quantity{}) signal.uncapped_size = {};
  if (code == order_obstacle::insufficient_funds) signal.funded_size = abs(deferred.target);
  if (code == Code::DAILY_LOSS_PAUSE || temporary_obstacle(deferred.obstacle)->awaits == EntryObstacle::Awaits::price)
    signal.uncapped_size = {};
  if (code != Code::QUOTE_MISSING && failures_of(state, text_of(Code::QUOTE_MISSING)) >= quote_waits_max)
    state.failures[Code::QUOTE_MISSING] = quote_waits_max - 1;  // each attempt requests a quote at least once
}

// Records a cancellation, which follow_up() then reports.
void record_entry_cancellation(State& state, const RuleId& rule) {
  state.cancelled = {{{}, state.product, state.heard->key, rule}};
}

}  // namespace

void emit_deferral(const State& state, const RuleId& obstacle, Quantity target, Time retry_at, Time expires_at,
                   const Moment& moment, Outlet& out) {
  out(EntryDeferred{SubscriptionId(moment.self), state.deferrals + 1, state.product, state.heard->key, obstacle, target,
                    std::min(retry_at, expires_at), expires_at, moment.now});
}

void retry_entry(const State& state, Quantity target, const Moment& moment, Outlet& out) {
  IntentCreated intent = next_intent(state, moment, IntentReason::signal, state.heard->key);
  const bool adds_to_open_position = is_growing(state) && held(state) != Quantity{} && !unwanted(state);
  const bool will_convert =
      adds_to_open_position && state.auto_convert && state.foreign && state.pair && !state.resize->converted;
  const bool invests_new_money = adds_to_open_position && state.resize->by.empty();
  const Money capital = intent.virtual_capital - (invests_new_money ? receivables(state) : Money{});
  Sized sized = size_entry(state, state.price, capital, is_stale(*state.heard, moment), moment, will_convert);
  if (sign(held(state)) != state.heard->direction.value) {
    intent.close = -held(state);
    return emit_entry(state, std::move(intent), sized, moment, out);
  }
  intent.target = state.position;
  if (sized.rule.empty()) {
    const Quantity missing =
        std::min(abs(sized.quantity), abs(adds_to_open_position ? sized.quantity : target)) - abs(state.position);
    const Int128 lots = missing.units() / state.lot.units();
    sized.quantity = Quantity::from_units(lots * state.lot.units() * sign(state.position));
    if (lots <= 0) sized = {{}, rules::below_min_lot, "the rest of the entry is less than one lot at the current price"};
  }
  if (const Quantity purchase = will_convert ? currency_to_buy(state, sized.quantity, moment) : Quantity{}; purchase > Quantity{})
    return convert(state, purchase, state.resize->key, moment, out);
  emit_entry(state, std::move(intent), sized, moment, out);
}

void expire_entry(const State& state, const RuleId& obstacle, const Moment& moment, Outlet& out) {
  out(EntryExpired{SubscriptionId(moment.self), state.product, state.heard->key, obstacle});
}

bool defer_entry(const State& state, const RuleId& rule, std::string_view reason, Quantity target, const Moment& moment,
                 Outlet& out, OrderCause cause) {
  if (!state.heard || state.heard->is_final || !state.terms.active || state.ended) return false;
  const EntryObstacle* obstacle = temporary_obstacle(rule, reason, cause);
  if (!obstacle) return false;
  const RuleId code(obstacle->code);
  Time retry_at = moment.now + obstacle->delay_ns(failures_of(state, text_of(obstacle->code)));
  std::optional<Time> expires_at = state.heard->expires_at;
  if (obstacle->code == Code::DAILY_LOSS_PAUSE) {  // the market may be closed when the pause ends
    retry_at = Time{(utc_day_number(moment.now) + 1) * ns_per_day};
    expires_at = std::max(expires_at, std::optional(retry_at + longest_closure_ns));
  } else if (obstacle->code == Code::INSUFFICIENT_FUNDS) {
    const std::optional<Quantity> smaller = smaller_target(state, target);
    if (!smaller) return false;
    target = *smaller;
  }
  if (obstacle->code == Code::INSUFFICIENT_FUNDS || obstacle->code == Code::QUOTE_MISSING)
    expires_at = std::max(expires_at, std::optional(moment.now + short_wait_ns));
  if (!expires_at) return false;
  if (moment.now >= *expires_at) {
    expire_entry(state, code, moment, out);
    return false;
  }
  emit_deferral(state, code, target, retry_at, *expires_at, moment, out);
  return true;
}

void defer_released_entry(const State& state, const RuleId& rule, std::string_view reason, const Moment& moment, Outlet& out,
                          OrderCause cause) {
  const Subscription::Intent& intent = *state.intent;
  const bool paused = intent.paused && !intent.newer_signal;
  const bool resized = intent.resized && !intent.newer_signal && !state.heard->is_final && !state.ended;
  if (!opens(intent) || (intent.cancelling && !paused && !resized) || !state.heard ||
      sign(intent.open) != state.heard->direction.value)
    return;
  if (rule == rules::entry_expired && !intent.newer_signal) return expire_entry(state, {}, moment, out);
  const Quantity rest = intent.new_shares == 0 ? outstanding(state) : rest_after_conversion(state);
  const std::int64_t wait_ns = unwanted(state) ? longest_closure_ns : short_wait_ns;  // a reversal's exit may wait for the open
  if (resized)  // resume_after_exit() retries it when the withdrawal has ended. A queued order may have outlasted its signal
    emit_deferral(state, Code::EXIT_OPEN, state.position + rest, moment.now + ns_per_s,
                  std::max(state.heard->expires_at.value_or(moment.now), moment.now + wait_ns), moment, out);
  else if (paused)
    defer_entry(state, Code::DAILY_LOSS_PAUSE, {}, state.position + rest, moment, out);
  else
    defer_entry(state, rule, reason, state.position + rest, moment, out, cause);
}

// The time at which the netting book drops the entry. It is never in the past, because a renewed order, or a group's entry after
// a holiday, may be sent after the signal's expiry.
Time expiry_in_book(const State& state, const Moment& moment) {
  return state.heard->has_window ? std::max(state.heard->expires_at.value_or(moment.now), moment.now) : Time{};
}

void withdraw_intent(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::Intent& intent = *state.intent;
  if (!opens(intent) || intent.withdrawn || (intent.cancelling && !state.heard->has_window))
    return supersede_intent(state, moment, out);
  out(IntentCancelRequested{intent_id(moment, intent.number), state.product, moment.now});
}

bool resume_after_exit(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::PendingEntry& pending = *state.pending;
  if (pending.obstacle != Code::EXIT_OPEN || pending.retry_at <= moment.now || must_wait_for_exit(state)) return false;
  emit_deferral(state, pending.obstacle, pending.target, moment.now, *state.heard->expires_at, moment, out);
  return true;
}

void end_pending_entry(State& state, const RuleId& rule, std::string reason) {
  if (state.pending && is_growing(state)) state.resize->obstacle = rule == rules::drift_assigned ? Code::ACCEPTED : rule;
  if (state.pending || state.rolled_expiry) record_entry_cancellation(state, rule);
  if (state.pending || state.rolled_expiry) state.missed = Subscription::MissedEntry{rule, std::move(reason)};
  if (state.rolled_expiry) state.rolling = false;
  if (state.intent) state.intent->paused = state.intent->resized = false;
  if (state.stop) state.stop->reopen_until.reset();
  if (state.heard) {
    state.heard->expires_at.reset();
    state.heard->is_final = true;
  }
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
    state.missed = {Code::ORDER_RESOLVED, "an operator ended its order. `tally subscription enter` sends a new one"};
    return;
  }
  if (state.intent->cancelling || !state.heard->has_window) return;
  if (state.intent->new_shares != 0 && !state.intent->newer_signal)
    state.heard->split_size = abs(state.position + rest_after_conversion(state));
  else if (released.rule == Code::ORDER_CANCELED)
    state.heard->split_size = abs(state.position + outstanding(state));
}

void convert_waiting_entry(State& state, const PositionsConverted& split) {
  const auto convert = [&](Quantity& size) { size = Quantity::from_units(size.units() * split.new_shares / split.old_shares); };
  convert(state.entry_size);
  convert(state.size_before_exit);
  if (state.resize && state.resize->size) convert(*state.resize->size);
  if (state.heard) {
    convert(state.heard->uncapped_size);
    convert(state.heard->funded_size);
  }
  if (state.quote && state.quoted_at < split.effective_at)
    state.quote->price = price_after_split(state.quote->price, split.new_shares, split.old_shares);
  if (state.pending) {
    convert(state.pending->target);
    state.heard->split_size = abs(state.pending->target);
  } else if (state.heard) {
    convert(state.heard->split_size);
  }
}

bool can_renew_entry(const State& state, Time now) {
  if (!state.missed || state.missed->rule != Code::ORDER_CANCELED) return false;
  const Subscription::Heard& signal = *state.heard;
  if (signal.split_size == Quantity{} || !signal.expires_at) return false;
  return now < *signal.expires_at || (now + ns_per_s < signal.at + longest_closure_ns && !state.ended);
}

void renew_entry_after_split(const State& state, const Moment& moment, Outlet& out) {
  if (state.pending || !can_renew_entry(state, moment.now)) return;
  const Subscription::Heard& signal = *state.heard;
  // Dust is no entry.
  const bool has_entered = sign(held(state) + outstanding(state)) == signal.direction.value && !unwanted(state);
  if (has_entered || state.stage != Subscription::Stage::none) return;
  const Quantity target = signal.direction.value > 0 ? signal.split_size : -signal.split_size;
  if (moment.now < *signal.expires_at)
    defer_entry(state, Code::STOCK_SPLIT, {}, target, moment, out);
  else
    emit_deferral(state, Code::STOCK_SPLIT, target, moment.now + ns_per_s, signal.at + longest_closure_ns, moment, out);
}

}  // namespace wishes

void Subscription::decide(const State& state, const EntriesDue& due, const Moment& moment, Out<Events>& out) {
  using namespace wishes;
  if (due.product != state.product) return;
  if (state.pending && has_entry_expired(*state.heard, due, moment.now)) {
    expire_entry(state, state.pending->obstacle, moment, out);
  } else if (state.pending) {
    if (enforce_loss_limit(state, moment, out)) return;
    if (!must_wait_for_exit(state)) return retry_entry(state, state.pending->target, moment, out);
    // Superseding the intent makes the netting book report when the exit has ended.
    if (defer_entry(state, Code::EXIT_OPEN, {}, state.pending->target, moment, out) && works(state))
      return supersede_intent(state, moment, out);
  }
  if (withdrawal_awaits_open(state)) return resume_withdrawal(state, moment, out);
  if (state.flat_retries > 0) retry_exit(state, moment, out);
}

// A halt needs no cancel request here, because the netting book receives it directly. follow_up() frees the group slot.
void Subscription::decide(const State& state, const EntriesCancelled& cancelled, const Moment& moment, Out<Events>& out) {
  using namespace wishes;
  if (works(state) && state.intent->paused) return supersede_intent(state, moment, out);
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
  if (state.quoted_at < due.at) state.quote.reset();
  if (!stages_entries(state) || closable(state, held(state)) || must_wait_for_exit(state) ||
      has_entry_expired(*state.heard, due, due.at))
    return;
  state.pending.reset();
  state.stage = Stage::due;
}

void Subscription::evolve(State& state, const EntryDeferred& deferred) {
  state.deferrals = deferred.number;
  if (is_for_exit(deferred)) {
    if (wishes::withdrawal_awaits_open(state) && !unwanted(state)) return;  // only the withdrawal waits
    if (state.flat_retries == 0 && deferred.obstacle.text() == order_obstacle::market_closed)
      ++state.failures[rules::forced_flat_unfilled];  // see exit_awaits_open()
    if (state.flat_retries == 0)
      state.exit_delayed = is_brief_obstacle(deferred.obstacle.text()) || deferred.obstacle == Code::ORDER_CANCELED;
    return;
  }
  state.pending = PendingEntry{deferred.obstacle, deferred.target, deferred.retry_at};
  // A later extension of the expiry, such as the wait for a quote, overrides the extension for a stock split.
  if (state.heard->expires_at < deferred.expires_at) state.heard->renewed = deferred.obstacle == Code::STOCK_SPLIT;
  wishes::record_deferred_size(state, deferred);
  state.heard->expires_at = deferred.expires_at;
  state.stage = Stage::none;
  ++state.failures[deferred.obstacle];
  if (state.slot) state.slot->granted = state.slot->status == SlotStatus::held;
}

void Subscription::evolve(State& state, const EntryExpired& expired) {
  if (wishes::is_growing(state)) state.resize->obstacle = rules::entry_expired;
  state.pending.reset();
  state.heard->expires_at.reset();
  state.heard->is_final = true;
  if (const EntryObstacle* obstacle = temporary_obstacle(expired.obstacle))
    state.missed = MissedEntry{rules::entry_expired, "the entry expired. Last obstacle: " + std::string(obstacle->text)};
  else if (state.missed && state.missed->rule == rules::entry_expired && state.missed->reason.empty())
    state.missed->reason = "the entry expired while it waited for another order in the product";
}

void Subscription::evolve(State& state, const EntriesCancelled& cancelled) {
  if (cancelled.rule == Code::DAILY_LOSS_PAUSE) {
    const bool uses_resting_order = state.entry && state.entry->type != OrderType::market;
    if (uses_resting_order && wishes::works(state) && wishes::opens(*state.intent) && !state.intent->cancelling)
      state.intent->paused = true;
    return;
  }
  if (state.resize) wishes::note_in_resize(state, cancelled);
  const char* reason = cancelled.rule == rules::withdrawal ? rules::withdrawal_text
                                                           : "a halt, a flatten or a switched-off strategy cancelled the entry";
  if (state.stage != Stage::none || wishes::works(state)) state.missed = MissedEntry{cancelled.rule, reason};
  if (state.stage != Stage::none) wishes::record_entry_cancellation(state, cancelled.rule);
  if (wishes::works(state) && state.heard && state.heard->has_window && !held_flat(state)) state.intent->newer_signal = false;
  state.stage = Stage::none;
  wishes::end_pending_entry(state, cancelled.rule, reason);
}

}  // namespace tally
