// An operator's late entry. The product's signal entity repeats the source's last signal for this subscription alone.
//
//   EnterLate --> LateEntryRequested --> LateEntryGranted --> as after any signal
#include "actors/denial.hpp"
#include "actors/subscription/wishes.hpp"

namespace tally {
namespace {

ScopedKey late_entry_key(const IdempotencyKey& key) { return {Symbol("enter"), key}; }

}  // namespace

void Subscription::decide(const State& state, const EnterLate& command, const Moment& moment, Out<Events>& out) {
  if (state.answered.look(late_entry_key(command.key), Money{}) != KeyMatch::no) return;  // a retry changes nothing
  if (command.by.empty()) return deny(command.key, "OPERATOR_MISSING", "the command names no operator", out);
  if (state.investor.empty())
    return deny(command.key, "UNKNOWN_SUBSCRIPTION", "there is no subscription of this name. See `tally subscription list`", out);
  if (command.wait_ms < 0 || command.wait_ms > entry_wait_ms_max)
    return deny(command.key, "WAIT_OUT_OF_RANGE", "the wait must be between 0 and 30 days", out);
  if (!state.terms.active)
    return deny(command.key, "INACTIVE", "the subscription is inactive. Activate it with `tally subscription change` first", out);
  if (state.withdrawal || state.loss_exit)
    return deny(command.key, "WITHDRAWAL_IN_PROGRESS",
                "a withdrawal is releasing this subscription's cash. Retry when it is paid", out);
  if (moment.since < moment.now)
    return deny(command.key, "STALE", "the command waited for a stopped entity. Send it again if you still want the entry", out);

  const Quantity expected = wishes::works(state) ? state.position + outstanding(state) : held(state);
  out(LateEntryRequested{command.key, command.subscription, state.source, state.product,
                         Direction{static_cast<std::int8_t>(sign(expected))}, moment.now + command.wait_ms * ns_per_ms});
}

void Subscription::decide(const State& state, const LateEntryGranted& granted, const Moment& moment, Out<Events>& out) {
  decide(state, granted.signal, moment, out);
}

void Subscription::evolve(State& state, const LateEntryGranted& granted) {
  state.answered.remember(late_entry_key(granted.key), granted.signal.received_at, Money{});
  evolve(state, granted.signal);
}

}  // namespace tally
