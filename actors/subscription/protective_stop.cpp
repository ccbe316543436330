// A subscription's handling of a protective stop. It passes the level to the netting book, carries it over a contract roll, and
// stays flat after a trigger.
// `state.heard` is the latest signal, works() is true while an intent (a requested trade) is open, and unwanted() is true if the
// position does not match the latest signal.
//
// After an outage, an entry signal and a fill of the stop may arrive out of order. Their timestamps decide which came first.
#include "actors/rules/stop_level.hpp"
#include "actors/subscription/lost_trades.hpp"
#include "actors/subscription/wishes.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace wishes {

void hold_flat_after_stop(State& state) {
  const Subscription::Stopped& stopped = *state.stop->stopped;
  hold_flat(state, stopped.key, {Code::PROTECTIVE_STOP, "its protective stop at " + stopped.level.text() + " was triggered"});
}

bool is_stopped_out(const State& state) {
  return state.stop && state.stop->stopped && state.heard && state.heard->key == state.stop->stopped->key;
}

bool precedes_stop(const State& state, const SignalReceived& signal) {
  const auto& stopped = state.stop->stopped;
  return stopped && signal.direction == stopped->direction && signal.window && signal.window->from <= stopped->at;
}

// Adopts the stop level that was computed for this signal. A contract roll keeps the old stop's relative distance.
void take_stop_level(State& state, const SignalReceived& signal, bool keeps_entry) {
  Subscription::Stop& stop = *state.stop;
  const std::optional<StopTerms> offered = std::exchange(stop.offered, {});
  stop.reopen_until.reset();
  if (signal.roll && signal.direction.value == 0) stop.rolled_from = state.price;
  if (!offered || offered->direction != signal.direction) return;
  stop.signalled_at = offered->decided_at;
  const bool same_direction = stop.terms && stop.terms->direction == signal.direction;
  if (same_direction && keeps_entry) return;
  // The signal entity takes a lost trade in the source's direction for its entry, and offers a level from that price.
  if (same_direction && has_exited_in_restore(state) && offered->priced_at < stop.terms->priced_at) {
    stop.unreported = true;
    return;
  }
  const std::optional<StopTerms> before = std::exchange(stop.terms, offered);
  stop.unreported = true;
  if (!signal.roll || !same_direction || !before->level || stop.rolled_from == Price{} || signal.mark == Price{}) return;
  stop.terms->level = rolled_stop_level(*before->level, stop.rolled_from, signal.mark);
  stop.terms->opened_at = before->opened_at;
}

void complete_stop_level(State& state, const IntentCreated& entry) {
  std::optional<StopTerms>& terms = state.stop->terms;
  if (!terms || terms->level) return;
  set_stop_level(*terms, entry.price, entry.price_at);
  if (terms->level) state.stop->unreported = true;
}

// Reports a changed stop to the netting book, or requests a new entry if an entry signal is newer than the stop's trigger.
// Returns whether it emitted an event.
bool advance_stop(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::Stop& stop = *state.stop;
  const SubscriptionId self(moment.self);
  if (stop.unreported) {
    out(PositionProtected{self, stop.reports + 1, state.investor, state.source, state.product, state.position,
                          held(state) != state.position, stop.terms});
    return true;
  }
  if (stop.reopen_until < moment.now || works(state) || closable(state, held(state)) || state.withdrawal) return false;
  const std::string key_seed = std::string(self.text()) + ' ' + std::string(stop.stopped->key.text());
  out(LateEntryRequested{IdempotencyKey("reopen-" + std::to_string(fingerprint_of(key_seed))), self, state.source, state.product,
                         Direction{}, *stop.reopen_until});
  return true;
}

}  // namespace wishes

void Subscription::evolve(State& state, const StopLevelSet& set) {
  if (set.product != state.product || set.source != state.source) return;
  Stop& stop = state.stop ? *state.stop : state.stop.emplace();
  if (set.for_signal) {
    stop.offered = set.terms;
    return;
  }
  const bool is_fixed = set.terms && stop.terms && stop.terms->level && sign(held(state)) == stop.terms->direction.value;
  if (!is_fixed) stop.terms = set.terms;
  stop.offered.reset();
  stop.unreported = true;
}

void Subscription::evolve(State& state, const PositionProtected& reported) {
  state.stop->reports = reported.number;
  state.stop->unreported = false;
}

void Subscription::evolve(State& state, const LateEntryRequested&) {
  if (state.stop) state.stop->reopen_until.reset();
}

// If the source has already reversed or gone flat, the exit for that signal continues.
void Subscription::evolve(State& state, const StopTriggered& trigger) {
  if (trigger.product != state.product || !state.stop) return;
  Stop& stop = *state.stop;
  const bool follows_signal = state.heard && state.heard->direction == trigger.direction;
  const bool holds_flat = follows_signal || !state.heard || state.rolling || wishes::is_stopped_out(state);
  std::optional<Time> reopen_until = stop.reopen_until;
  if (follows_signal && !state.heard->is_final && state.terms.active)
    reopen_until = state.heard->expires_at.value_or(state.heard->at + wishes::short_wait_ns);
  stop.stopped = Stopped{trigger.key, trigger.direction, trigger.level, trigger.at, trigger.by};
  if (!holds_flat) return;
  wishes::hold_flat_after_stop(state);
  if (stop.signalled_at > trigger.at) stop.reopen_until = reopen_until;
}

void Subscription::decide(const State& state, const StopTriggered& trigger, const Moment& moment, Out<Events>& out) {
  using namespace wishes;
  if (trigger.product != state.product) return;
  if (works(state)) {
    if (held_flat(state)) supersede_intent(state, moment, out);
  } else if (unwanted(state) && closable(state, held(state))) {
    retry_exit(state, moment, out);
  } else if (state.loss_exit) {
    schedule_loss_payout(moment, out);
  }
}

}  // namespace tally
