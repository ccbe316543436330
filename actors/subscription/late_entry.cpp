// A late entry, with which an operator lets a subscription catch up on a missed signal. The product's signal entity repeats the
// source's last signal for this subscription alone.
//
//   EnterLate --> LateEntryRequested --> LateEntryGranted --> as after any signal
//
// `state.heard` is the latest signal, works() is true while an intent (a requested trade) is open, and unwanted() is true if the
// position does not match the latest signal.
#include "actors/rules/denial.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/subscription/wishes.hpp"

namespace tally {
namespace {

ScopedKey late_entry_key(const IdempotencyKey& key) { return {Symbol("enter"), key}; }

void accept_missed_entry(const Subscription::State& state, const EnterLate& command, const Moment& moment, wishes::Outlet& out) {
  if (has_missed_reversal(state) && !state.entry_accepted)  // accepts only the entry. The missed exit is still reported
    return out(MissedEntryAccepted{command.key, command.by, command.subscription, moment.now});
  if (unwanted(state) && wishes::closable(state, held(state)))
    return deny(command.key, Code::EXIT_INCOMPLETE, "a missed exit cannot be accepted. See its cause with `tally status`", out);
  if (wishes::works(state))
    return deny(command.key, Code::ORDER_OPEN, "the subscription has an open order. Retry when it has ended", out);
  const bool misses_resize = is_resizing(state) ? is_purchase(state.resize->kind) : !resize_refusal(state).empty();
  if (!misses_resize &&
      (!state.heard || held_flat(state) || (held(state) != Quantity{} && !unwanted(state) && !is_incomplete_entry(state))))
    return deny(command.key, Code::NOTHING_MISSED, "the subscription has missed no entry. See `tally subscription mismatches`",
                out);
  out(MissedEntryAccepted{command.key, command.by, command.subscription, moment.now});
}

bool can_complete_entry(const Subscription::State& state) { return !wishes::works(state) && is_incomplete_entry(state); }

// Whether the subscription has a fully entered position, to which new money could be added.
bool may_add_to_position(const Subscription::State& state) {
  const bool sells = is_resizing(state) && !is_purchase(state.resize->kind);
  return held(state) != Quantity{} && !unwanted(state) && !is_incomplete_entry(state) && !wishes::is_busy(state) &&
         !state.pending && !sells;
}

bool adds_to_position(const Subscription::State& state, const LateEntryGranted& granted) {
  return granted.grows && may_add_to_position(state) && sign(state.position) == granted.signal.direction.value;
}

// Starts the purchase if the capital pays for another lot.
void begin_addition(Subscription::State& state, const LateEntryGranted& granted) {
  const SignalReceived& signal = granted.signal;
  wishes::see_signal_price(state, signal);
  IntentCreated priced;
  priced.price = state.price;
  priced.virtual_capital = virtual_capital(state, state.price);
  if (!wishes::can_be_sized(state) ||
      wishes::within_cash(state, priced, wishes::additional_quantity_allowed(state, signal), true) != Quantity{}) {
    state.answered.remember(late_entry_key(granted.key), signal.received_at, Money{});
    state.resize.emplace({.key = granted.key, .at = signal.received_at, .intents_before = state.intents});
    state.costs.purchase_min = {};  // it applies only to deposits and income
    wishes::begin_purchase(state, signal);
  }
  if (state.stop) state.stop->offered.reset();
}

}  // namespace

bool has_missed_reversal(const Subscription::State& state) {
  const bool may_enter = state.pending || state.stage != Subscription::Stage::none ||
                         (wishes::works(state) && (wishes::opens(*state.intent) || state.intent->newer_signal));
  return state.missed && unwanted(state) && !held_flat(state) && !may_enter;
}

void Subscription::decide(const State& state, const EnterLate& command, const Moment& moment, Out<Events>& out) {
  if (state.answered.look(late_entry_key(command.key), Money{}) != KeyMatch::no) return;  // a retry changes nothing
  if (command.by.empty()) return deny(command.key, Code::OPERATOR_MISSING, "the command names no operator", out);
  if (state.investor.empty())
    return deny(command.key, Code::UNKNOWN_SUBSCRIPTION, "there is no subscription of this name. See `tally subscription list`",
                out);
  if (command.accept) return accept_missed_entry(state, command, moment, out);
  if (command.wait_ms < 0 || command.wait_ms > entry_wait_ms_max)
    return deny(command.key, Code::WAIT_OUT_OF_RANGE, "the wait must be between 0 and 30 days", out);
  if (!state.terms.active)
    return deny(command.key, Code::INACTIVE, "the subscription is inactive. Activate it with `tally subscription change` first",
                out);
  if (state.withdrawal || state.loss_exit)
    return deny(command.key, Code::WITHDRAWAL_IN_PROGRESS,
                "a withdrawal is releasing this subscription's cash. Retry when it is paid", out);
  if (moment.since < moment.now)
    return deny(command.key, Code::STALE, "the command waited for a stopped entity. Send it again if you still want the entry",
                out);

  Quantity expected = wishes::works(state) ? state.position + outstanding(state) : held(state);
  const bool grows = may_add_to_position(state);
  if (grows || can_complete_entry(state)) expected = {};
  out(LateEntryRequested{command.key, command.subscription, state.source, state.product,
                         Direction{static_cast<std::int8_t>(sign(expected))}, moment.now + command.wait_ms * ns_per_ms, grows});
}

void Subscription::decide(const State& state, const LateEntryGranted& granted, const Moment& moment, Out<Events>& out) {
  if (wishes::is_growing(state) && state.resize->key == granted.key) return;  // follow_up makes the purchase
  if (adds_to_position(state, granted))
    return deny(granted.key, Code::ALREADY_ENTERED,
                "the subscription already has a position in the direction of " + std::string(state.source.text()) +
                    ", and its capital pays for no further lot. Allot more with `tally subscription allot` first",
                out);
  if (!can_complete_entry(state)) return decide(state, granted.signal, moment, out);
  if (!wishes::enforce_loss_limit(state, moment, out)) wishes::retry_entry(state, state.entry_size, moment, out);
}

void Subscription::evolve(State& state, const LateEntryGranted& granted) {
  if (adds_to_position(state, granted)) return begin_addition(state, granted);
  state.answered.remember(late_entry_key(granted.key), granted.signal.received_at, Money{});
  if (state.stop) {
    state.stop->stopped.reset();
    state.stop->reopen_until.reset();
  }
  evolve(state, granted.signal);
  state.entry_accepted = false;
}

void Subscription::evolve(State& state, const MissedEntryAccepted& accepted) {
  const MissedEntry why{Code::ACCEPTED, "an operator accepted the missed entry"};
  state.answered.remember(late_entry_key(accepted.key), accepted.at, Money{});
  wishes::end_pending_entry(state, why.rule, {});
  state.stage = Stage::none;
  if (state.resize && (is_purchase(state.resize->kind) || !is_resizing(state))) state.resize.reset();
  state.missed = why;
  state.entry_accepted = true;
}

}  // namespace tally
