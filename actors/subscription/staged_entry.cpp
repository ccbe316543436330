// Staged entries, which wait for up to three things in turn: the exit of the opposite position, a position slot in the
// subscription's group, and the purchase of foreign currency. `state.heard` is the latest signal.
//
//   signal --> exit --> SlotUpdated(requested) --> SlotAssigned --> conversion --> entry --> surplus cash returns to the group
//   flat signal --> exit --> conversion back --> cash returns to the group --> SlotUpdated(free)
//
// follow_up() takes the one step that the state calls for, and is called again until none is left. works() is true while an
// intent (a requested trade) is open, and unwanted() is true if the position does not match the latest signal.
#include <algorithm>

#include "actors/subscription/resize.hpp"
#include "actors/subscription/wishes.hpp"

namespace tally {
namespace wishes {
namespace {

using Stage = Subscription::Stage;

void emit_staged_entry(const State& state, const Sized& sized, const Moment& moment, Outlet& out) {
  emit_entry(state, next_intent(state, moment, IntentReason::signal, state.heard->key), sized, moment, out);
}

bool advance_entry(const State& state, const Moment& moment, Outlet& out) {
  const bool late = is_stale(*state.heard, moment);
  const bool has_capital = !state.slot || state.slot->granted;
  if (!has_capital && entry_refusal(state, state.price, late, moment).rule.empty()) return false;
  const bool will_convert = state.auto_convert && state.foreign && state.pair && state.stage == Stage::due;
  Sized sized = size_entry(state, state.price, virtual_capital(state, state.price), late, moment, will_convert);
  if (sized.rule.empty()) sized.quantity = in_whole_lots(state, sized.quantity);  // a retry's size includes a held fraction
  const Quantity purchase = will_convert ? currency_to_buy(state, sized.quantity, moment) : Quantity{};
  if (purchase > Quantity{})
    convert(state, purchase, state.heard->key, moment, out);
  else
    emit_staged_entry(state, sized, moment, out);
  return true;
}

bool convert_back(const State& state, const Moment& moment, Outlet& out) {
  const Quantity quantity = conversion_back(state);
  if (quantity == Quantity{}) return false;
  // A purchase that is retried would pay for two conversions each time. A group needs its member's cash back.
  const bool will_retry = is_resizing(state) && is_purchase(state.resize->kind) && !held_flat(state);
  if (will_retry && !state.slot) return false;
  convert(state, quantity, {}, moment, out);
  return true;
}

// Returns spare cash to the group's pool. A member keeps only the cash that its position needs without leverage.
bool return_surplus(const State& state, const Moment& moment, Outlet& out) {
  if (!state.slot || (state.slot->granted && state.stage != Stage::none)) return false;
  if (is_resizing(state) && (held(state) != Quantity{} || !is_purchase(state.resize->kind))) return false;
  // An operator may still complete the entry.
  if (is_partial_entry(state) && !state.entry_accepted && (state.quote || state.heard->has_window) &&
      !(state.entry && state.entry->gives_up))
    return false;
  const Money free = free_cash(state, state.position, state.price, std::min(state.terms.leverage_max, Ratio::whole(1)));
  const Money surplus = whole_units(std::min(free, state.cash), state.slot->minimum_unit).whole;
  if (surplus <= Money{}) return false;
  const std::string key_seed = std::to_string(state.intents) + ' ' + std::to_string(moment.now.ns) + ' ' + state.cash.text();
  const IdempotencyKey key("group-" + std::to_string(fingerprint_of(key_seed)));
  out(CapitalReleased{key, state.investor, SubscriptionId(moment.self), surplus, true, moment.now});
  return true;
}

SlotStatus slot_status(const State& state) {
  if (works(state)) {
    // After a split or a settlement, the quantity of an open exit no longer matches the position.
    if (!opens(*state.intent) && (state.ended || unwanted(state))) return SlotStatus::exiting;
    const bool keeps_position = opens(*state.intent) ? !state.intent->cancelling || (state.intent->resized && !held_flat(state))
                                                     : state.position + outstanding(state) != Quantity{};
    return keeps_position ? SlotStatus::held : SlotStatus::exiting;
  }
  if (closable(state, held(state))) return unwanted(state) ? SlotStatus::exiting : SlotStatus::held;
  if (state.slot->granted && (state.stage != Stage::none || state.pending)) return SlotStatus::held;
  const bool in_use = state.slot->status == SlotStatus::held || state.slot->status == SlotStatus::exiting;
  if (converting(state) && in_use) return SlotStatus::exiting;
  return state.stage == Stage::none ? SlotStatus::free : SlotStatus::requested;
}

void report_slot(const State& state, const Moment& moment, Outlet& out) {
  const SlotStatus status = slot_status(state);
  if (status == state.slot->status) return;
  const Price rate = state.foreign ? state.foreign->rate : Price{};
  out(SlotUpdated{state.investor, SubscriptionId(moment.self), state.slot->number + 1, status, state.price, rate});
}

}  // namespace
}  // namespace wishes

void Subscription::follow_up(const State& state, const Moment& moment, Out<Events>& out) {
  using namespace wishes;
  if (!state.cancelled.empty()) {
    PendingEntryCancelled cancelled = state.cancelled.front();
    cancelled.subscription = SubscriptionId(moment.self);
    return out(cancelled);
  }
  if (state.stop && advance_stop(state, moment, out)) return;
  if (state.pending && resume_after_exit(state, moment, out)) return;
  if (is_resizing(state) && advance_resize(state, moment, out)) return;
  if (state.stage == Stage::none && !stages_entries(state)) return;
  if (!works(state) && !converting(state) && !state.withdrawal && !state.pending) {
    const bool flat = !closable(state, held(state));
    if (flat && (state.stage == Stage::none ? convert_back(state, moment, out) : advance_entry(state, moment, out))) return;
    if (return_surplus(state, moment, out)) return;
  }
  if (state.slot) report_slot(state, moment, out);
}

void Subscription::decide(const State& state, const SlotAssigned& assigned, const Moment& moment, Out<Events>& out) {
  if (!state.slot || assigned.granted || assigned.number != state.slot->number || state.stage == Stage::none) return;
  wishes::emit_staged_entry(state, {{}, rules::no_free_slot, "every slot of the group is in use"}, moment, out);
}

}  // namespace tally
