// The loss limit: the investor's standing instruction to close and withdraw a subscription whose equity falls below a level.
//
//   equity below the level --> LossLimitReached, closing intent --flat--> deadline --> CapitalReleased, LossLimitClosed
//
// The deadline is due at once. Its input carries the current prices of all products, which the payout is checked against.
// Closing an investor's account and a margin close-out use the same exit, which then ends with SubscriptionExited.
#include <algorithm>

#include "actors/subscription/wishes.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/rules/wording.hpp"

namespace tally::wishes {
namespace {

IdempotencyKey loss_limit_key(const State& state, const Moment& moment) {
  const std::string subscription_version = std::string(moment.self.text()) + ' ' + std::to_string(state.version);
  return IdempotencyKey(std::string(loss_limit_key_prefix) + std::to_string(fingerprint_of(subscription_version)));
}

// Whether the subscription has no open intent, no open currency conversion and no position that could be closed.
bool is_closed(const State& state) { return !works(state) && !converting(state) && !closable(state, held(state)); }

void start_final_exit(const State& state, const IdempotencyKey& key, const Moment& moment, Outlet& out) {
  if (works(state)) {
    supersede_intent(state, moment, out);
  } else if (!closable(state, held(state))) {
    schedule_loss_payout(moment, out);
  } else {
    IntentCreated intent = next_intent(state, moment, IntentReason::withdrawal, key);
    intent.close = -state.position;
    out(std::move(intent));
  }
}

}  // namespace

std::optional<Money> value_at_loss_limit(const State& state) {
  if (!state.loss_limit || state.loss_exit) return std::nullopt;
  return state.loss_limit->level - state.cash - state.buffer - state.receivable + state.payable;
}

bool enforce_loss_limit(const State& state, const Moment& moment, Outlet& out) {
  if (!state.loss_limit || state.loss_exit) return false;
  if (state.foreign && state.foreign->rate == Price{} && state.foreign->net() != Money{}) return false;  // it cannot be valued
  const Money equity = virtual_capital(state, state.price);
  if (equity >= state.loss_limit->level) return false;

  const IdempotencyKey key = loss_limit_key(state, moment);
  out(LossLimitReached{key, state.investor, SubscriptionId(moment.self), equity, *state.loss_limit, moment.now});
  out(AlertTriggered{rules::loss_limit_reached, Severity::warning, std::string(moment.self.text()),
                     "equity of " + recorded_money_text(equity) + " is below the loss limit of " +
                         recorded_money_text(state.loss_limit->level) + ". The subscription is deactivated, closed and withdrawn",
                     moment.now});
  start_final_exit(state, key, moment, out);
  return true;
}

void schedule_loss_payout(const Moment& moment, Outlet& out) {
  out(DeadlineSet{{Subscription::kind, moment.self}, loss_payout_deadline, moment.now});
}

void release_for_loss_limit(const State& state, const Moment& moment, Outlet& out) {
  const bool lot_unknown = state.lot == Quantity{} && !works(state);  // the netting book has returned a remainder below one lot
  if (!state.loss_exit || !(is_closed(state) || lot_unknown)) return;
  const auto& [key, unit, closes_investor, by] = *state.loss_exit;
  const SubscriptionId self(moment.self);
  if (closes_investor) {
    // The payout releases only whole units.
    const Money fraction = unit > Money{} ? whole_units(state.cash, unit).residual : Money{};
    if (fraction > Money{} && fraction <= std::min(state.cash, free_cash(state)))
      out(CapitalReleased{key, state.investor, self, fraction, true, moment.now});
    return out(SubscriptionExited{key, state.investor, self});
  }
  const Money amount = whole_units(std::min(free_cash(state), std::max(state.cash, Money{})), unit).whole;
  if (amount > Money{}) out(CapitalReleased{key, state.investor, self, amount, true, moment.now});
  out(LossLimitClosed{key, state.investor, self, amount, unit});
}

}  // namespace tally::wishes

namespace tally {

void Subscription::decide(const State& state, const MarginUpdated& margin, const Moment& moment, Out<Events>& out) {
  if (state.loss_exit && state.loss_exit->key == margin.key) wishes::start_final_exit(state, margin.key, moment, out);
}

void Subscription::decide(const State& state, const InvestorClosingStarted& closing, const Moment& moment, Out<Events>& out) {
  if (closing.investor != state.investor)
    return out(SubscriptionExited{closing.key, closing.investor, SubscriptionId(moment.self)});
  wishes::start_final_exit(state, closing.key, moment, out);
}

}  // namespace tally
