// The resizing of a subscription's position: a purchase with new money, or a sale for a rebalance.
//
//   ResizeRequested --> waiting --ResizeDue--> due --> attempted --ResizeEnded--> ended
//                          ^                              |
//                          '--------ResizeDeferred--------'
//
// A purchase is handled like a late entry on the source's last signal, with the same sizing, limits and retries. Unlike a
// signal's entry, it survives a halt and a dry run. A sale starts in the phase `due`, and is superseded by an exit.
#pragma once

#include "actors/subscription/wishes.hpp"

namespace tally::wishes {

using ResizePhase = Subscription::ResizePhase;

// Whether the latest signal's entry belongs to a purchase.
inline bool is_growing(const State& state) {
  return is_resizing(state) && is_purchase(state.resize->kind) && state.resize->phase != ResizePhase::waiting;
}

inline bool is_rebalance(const Subscription::Intent& intent) { return intent.reason == IntentReason::rebalance; }

// Whether the resize has to wait for another trade.
bool is_busy(const State& state);
// Whether trading stays stopped until somebody ends that, as in a halt or a dry run.
bool is_halt(const RuleId& rule);

// The whole lots by which the position is below the size of a late entry on this signal, unsigned.
Quantity additional_quantity_allowed(const State& state, const SignalReceived& signal);

// Whether the purchase with new money is too small for the broker's minimum commission.
bool waits_for_more_money(const State& state, Price price, Quantity entry);

// A step of follow_up(). Returns whether it emitted anything.
bool advance_resize(const State& state, const Moment& moment, Outlet& out);

// ---- state updates (resize_folds.cpp) ----
// Whether an operator or a stop has left the subscription flat, so that new money waits for the next signal.
bool is_flat_by_choice(const State& state);
void allow_rejoining(State& state);
void see_signal_price(State& state, const SignalReceived& signal);
// The functions below require `state.resize`.
void begin_purchase(State& state, const SignalReceived& repeated);
void note_in_resize(State& state, const IntentCreated& created);
void note_in_resize(State& state, const EntriesCancelled& cancelled);
void note_unfilled_in_resize(State& state, const IntentId& intent, const RuleId& rule, std::string_view reason, OrderCause cause);
void note_trade_in_resize(State& state, int side_before);

}  // namespace tally::wishes
