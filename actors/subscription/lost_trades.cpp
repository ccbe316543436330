// A subscription as the owner of a trade that a restored journal had lost (messages/restores.hpp). Unlike a trade by hand, the
// account once wanted it. So a purchase is not made again, and a partial sale is not bought back.
#include "actors/subscription/lost_trades.hpp"

#include "actors/subscription/resize.hpp"

namespace tally {
namespace wishes {

void expect_exit_in_restore(State& state) {
  if (!state.restore_exit_at) state.restore_exit_at = Time{};
}

void note_exit_in_restore(State& state, const IntentId& intent, const LotFill& fill) {
  if (!state.restore_exit_at) return;
  const bool is_stop = intent.number == 0;
  const bool reduces = sign(state.position + fill.quantity) != sign(fill.quantity);
  if (!is_stop && !reduces && state.intent && opens(*state.intent))
    state.restore_exit_at.reset();
  else if ((is_stop || !reduces || unwanted(state)) && !holds_leftover(state))
    state.restore_exit_at = fill.at;
}

bool has_exited_in_restore(const State& state) { return state.restore_exit_at > Time{}; }

// If the lost trade is assigned while the exit is open, the exit's own fill opens the leftover.
bool holds_leftover(const State& state) {
  const std::optional<Time> exited_at = state.restore_exit_at;
  if (!exited_at || *exited_at == Time{} || state.lots.empty()) return false;
  const Lot& oldest = state.lots.front();
  return oldest.opened_at == *exited_at || (oldest.opened_at < *exited_at && oldest.execution.text().starts_with("drift:"));
}

void note_lost_trade(State& state, const DriftResolved& trade) {
  if (trade.traded_at > state.price_at) see_price(state, trade.price, "drift", trade.traded_at);
  if (held(state) == Quantity{} || unwanted(state)) return;
  if (state.restore_exit_at >= trade.traded_at && state.entry_size != Quantity{}) {  // the source has turned back during the exit
    state.entry_size += state.position > Quantity{} ? trade.quantity : -trade.quantity;
    return;
  }
  state.entry_size = state.size_before_exit = {};
  state.missed.reset();
  if (sign(trade.quantity) != sign(state.position)) return;
  state.pending.reset();
  if (state.resize && is_purchase(state.resize->kind)) state.resize.reset();
}

bool may_lack_signal_of(const State& state, const DriftResolved& trade) {
  const bool is_flattened = state.heard && state.heard->by_operator && !is_stopped_out(state);
  return trade.is_lost_trade() && !state.loss_exit && !(is_flattened && state.price_at > trade.traded_at);
}

}  // namespace wishes

void Subscription::evolve(State& state, const LostEntryMatched& matched) {
  const SignalReceived& signal = *matched.signal;
  if (wishes::holds_leftover(state)) {
    if (state.stop && state.stop->terms) state.stop->unreported = true;  // the book has taken the trade for an entry
    return;
  }
  if (held(state) == Quantity{} || wishes::works(state)) return;
  const bool follows = sign(held(state)) == signal.direction.value;
  const bool resumes = follows && matched.is_entry && !matched.stopped && unwanted(state);
  if (state.heard ? resumes : follows || matched.is_newer) evolve(state, signal);
  if (!follows) return;
  if (!state.stop_loss_ratio) state.stop_loss_ratio = signal.stop_loss_ratio;
  if (!matched.stop) return;
  Stop& stop = state.stop ? *state.stop : state.stop.emplace();
  stop.terms = *matched.stop;
  stop.signalled_at = stop.terms->decided_at;
  stop.unreported = true;
  if (!matched.stopped) return;
  stop.stopped = Stopped{signal.key, signal.direction, stop.terms->level.value_or(Price{}), matched.traded_at, stop.terms->by};
  wishes::hold_flat_after_stop(state);
}

void Subscription::decide(const State& state, const LostEntryMatched& matched, const Moment& moment, Out<Events>& out) {
  // The open exit no longer fits the position. Superseding it makes the book report its end.
  if (wishes::works(state) && !wishes::opens(*state.intent) && state.restore_exit_at)
    return wishes::supersede_intent(state, moment, out);
  const bool is_current = matched.is_newer || wishes::holds_leftover(state) ||
                          (wishes::is_stopped_out(state) && state.stop->stopped->at >= matched.traded_at);
  if (is_current && wishes::closable(state, held(state))) wishes::retry_exit(state, moment, out);
}

}  // namespace tally
