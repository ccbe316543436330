// What a subscription does about its capital: who may put it in, and what may leave.
#include <algorithm>

#include "actors/rules/payments/currency_debt.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/wording.hpp"
#include "actors/subscription/sale_size.hpp"
#include "actors/subscription/lost_trades.hpp"
#include "actors/subscription/wishes.hpp"

namespace tally {
namespace wishes {
namespace {

// The larger of its position and the one that its open intent would leave.
Quantity exposure_of(const State& state) {
  const Quantity target = state.position + outstanding(state);
  return abs(target) > abs(state.position) ? target : state.position;
}

Money left_to_release(const State& state) { return state.withdrawal->asked - state.withdrawal->released; }

// The free cash that remains, in whole minimum units. Only the position counts: a withdrawal continues only if no intent is
// open, but the end of the last one may not be folded yet.
Money releasable(const State& state) {
  const Money free = free_cash(state, abs(state.position), state.price, leverage_after_withdrawal(state));
  return std::min(left_to_release(state), whole_units(free, state.withdrawal->minimum_unit).whole);
}

WithdrawalStep release(const State& state, Money amount, bool last, const Moment& moment, Outlet& out) {
  out(CapitalReleased{state.withdrawal->key, state.investor, SubscriptionId(moment.self), amount, last, moment.now});
  return {last, amount};
}

bool withdrawal_can_convert(const State& state) {
  return state.pair && state.foreign && state.foreign->rate != Price{} &&
         state.withdrawal->conversions < Subscription::withdrawal_conversions_max;
}

// The equity that the position must still free for the withdrawal.
Money equity_to_free(const State& state) {
  const Money required = required_equity(state, abs(state.position), state.price, leverage_after_withdrawal(state));
  return left_to_release(state) + required - (equity(state, state.price) - receivables(state));
}

// If each conversion costs a minimum commission, foreign cash waits for the proceeds of the sale.
bool converts_after_sale(const State& state) {
  if (state.costs.per_conversion == Money{} || state.withdrawal->rounds > 0 || held(state) == Quantity{}) return false;
  const Money short_by = equity_to_free(state);
  return short_by > Money{} && sale_for_withdrawal(state, short_by) != Quantity{};
}

// Only whole lots of the pair are converted, so a sale must bring this much more than `missing`.
Money conversion_remainder(const State& state, Money missing) {
  if (!state.auto_convert || !withdrawal_can_convert(state)) return {};
  const Money needed = in_product_currency(state, missing + state.costs.per_conversion);
  return converted(state, pair_amount(conversion_quantity(state, needed, Rounding::up)) - needed);
}

}  // namespace

bool is_withdrawal_covered(const State& state) { return releasable(state) == left_to_release(state); }

void cancel_reduction(const State& state, const Moment& moment, Outlet& out) {
  if (!works(state) || state.intent->reason != IntentReason::withdrawal || state.intent->cancelling) return;
  out(IntentCancelRequested{intent_id(moment, state.intent->number), state.product, std::nullopt, true});
}

void resume_withdrawal(const State& state, const Moment& moment, Outlet& out) {
  if (works(state)) return supersede_intent(state, moment, out);  // a signal came in between
  if (unwanted(state) && closable(state, held(state))) return retry_exit(state, moment, out);
  if (state.loss_exit) schedule_loss_payout(moment, out);
  continue_withdrawal(state, moment, out);
}

WithdrawalStep finish_withdrawal(const State& state, const Moment& moment, Outlet& out) {
  return release(state, releasable(state), true, moment, out);
}

WithdrawalStep continue_withdrawal(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::Withdrawal& ask = *state.withdrawal;
  const Money left = left_to_release(state);
  if (converting(state)) return {};  // after_conversion continues
  const Money free = releasable(state);
  const bool sells_no_more = free == left || held(state) == Quantity{};
  if (sells_no_more && withdrawal_can_convert(state) && must_repay_currency(state, state.price, free)) {
    convert(state, conversion_quantity(state, currency_debt(state, state.price), Rounding::up), ask.key, moment, out);
    return {};
  }
  if (free == left) return finish_withdrawal(state, moment, out);
  const bool backs_position = state.foreign && held(state) != Quantity{};  // foreign cash may be its margin
  const Money missing =
      left - (backs_position ? std::min(free, cash_without_conversion(state, leverage_after_withdrawal(state))) : free);
  if (const Quantity sale = currency_to_sell(state, missing);
      sale > Quantity{} && withdrawal_can_convert(state) && !converts_after_sale(state)) {
    sell_currency(state, sale, ask.key, moment, out);
    return {};
  }
  if (held(state) == Quantity{} || ask.rounds >= Subscription::sale_rounds_max) return finish_withdrawal(state, moment, out);
  const Money liquid = equity(state, state.price) - receivables(state);
  // Closing would free nothing, unless the position is a delivery, which ties up the investor's free cash.
  if (liquid <= Money{} && state.source != delivery_source()) return finish_withdrawal(state, moment, out);

  const Money tied = equity_to_free(state);
  const Money short_by = std::max(tied + conversion_remainder(state, missing), Money::from_units(1));
  const Quantity reduction = sale_for_withdrawal(state, short_by);
  const bool lacks_only_conversion = state.foreign && tied <= Money{} && !withdrawal_can_convert(state);
  if (reduction == Quantity{} || lacks_only_conversion) return finish_withdrawal(state, moment, out);
  const WithdrawalStep step = free > Money{} ? release(state, free, false, moment, out) : WithdrawalStep{};
  IntentCreated intent = next_intent(state, moment, IntentReason::withdrawal, ask.key);
  intent.virtual_capital = intent.virtual_capital - step.released;
  intent.close = state.position > Quantity{} ? -reduction : reduction;
  intent.target = state.position + intent.close;
  out(std::move(intent));
  return step;
}

}  // namespace wishes

using namespace wishes;

Subscription::State Subscription::shown(State state) {
  state.answered = state.answered.shown();
  state.taken = state.taken.counted();
  state.rejection.clear();
  return state;
}

Money virtual_capital(const Subscription::State& state, Price mark) { return equity(state, mark) + state.buffer; }

Money free_cash(const Subscription::State& state) {
  return free_cash(state, exposure_of(state), state.price, leverage_allowed(state));
}

Quantity outstanding(const Subscription::State& state) {
  if (!state.intent) return {};
  const Subscription::Intent& intent = *state.intent;
  return intent.close + intent.open - intent.filled - intent.released;
}

Quantity held(const Subscription::State& state) {
  const bool below_a_lot = state.pays_in_kind && abs(state.position) < state.lot;
  return below_a_lot || state.position == state.dust ? Quantity{} : state.position;
}

bool is_incomplete_entry(const Subscription::State& state) {
  return held(state) != Quantity{} && !unwanted(state) && state.entry_size != Quantity{} &&
         state.entry_size - abs(state.position) >= state.lot;
}

bool is_partial_entry(const Subscription::State& state) {
  return is_incomplete_entry(state) && abs(state.position).units() * 10 < state.entry_size.units() * 9;
}

bool held_flat(const Subscription::State& state) { return state.heard && state.heard->direction.value == 0; }

bool unwanted(const Subscription::State& state) {
  if (!state.heard || held(state) == Quantity{}) return false;
  return sign(state.position) != state.heard->direction.value || wishes::holds_leftover(state);
}

// An id belongs to the investor who added it first; another's subscription of that name never comes to be.
void Subscription::decide(const State& state, const SubscriptionUpdated& updated, const Moment& moment, Out<Events>& out) {
  // only the addition is denied
  if (updated.investor == state.investor || updated.version > 1) return;
  out(CommandDenied{updated.key, rules::subscription_taken, "a subscription of this name belongs to another investor"});
  // The investor entity learns of the denial only from a refund, and the addition may have no capital.
  if (!updated.group && !is_plan_step(updated.key))
    out(CapitalReleased{updated.key, updated.investor, updated.subscription, {}, false, moment.now});
}

// What was allotted by mistake goes back whole.
void Subscription::decide(const State& state, const CapitalAllotted& allotted, const Moment& moment, Out<Events>& out) {
  if (allotted.investor == state.investor) return;
  out(CapitalReleased{allotted.key, allotted.investor, allotted.subscription, allotted.amount, true, moment.now});
}

void Subscription::decide(const State& state, const ReleaseCapital& ask, const Moment& moment, Out<Events>& out) {
  const auto deny = [&](RuleId rule, const char* reason) { out(CommandDenied{ask.key, rule, reason}); };
  const KeyMatch known = state.answered.look({{}, ask.key}, ask.amount);
  if (state.investor.empty()) return deny(rules::unknown_subscription, "there is no subscription of this name");
  if (ask.investor != state.investor) return deny(rules::other_investor, "the subscription belongs to another investor");
  if (known == KeyMatch::same) return;  // a retry changes nothing
  if (known == KeyMatch::other) return deny(rules::key_reused, "this idempotency key was already used with a different amount");
  if (state.taken.find(fingerprint_of(ScopedKey{{}, ask.key})))
    return deny(rules::key_reused, "this idempotency key was already used for a different command");
  if (ask.amount <= Money{}) return deny(rules::amount_not_positive, "the amount must be above zero");
  if (ask.minimum_unit <= Money{} || whole_units(ask.amount, ask.minimum_unit).residual != Money{})
    return deny(rules::amount_not_whole_units, "the amount is not a whole number of the currency's minimum units");
  if (state.slot) return deny(rules::group_member, "the subscription's capital belongs to its group. Change the group's capital");
  if (state.withdrawal) return deny(rules::withdrawal_in_progress, "a withdrawal is releasing this subscription's cash");
  if (converting(state)) return deny(rules::conversion_in_progress, "a conversion is open. Retry when it is filled");
  if (ask.amount > free_cash(state)) {
    const char* reason = exposure_of(state) == Quantity{}
                             ? "the amount exceeds the subscription's cash. At most {} can be released"
                             : "the amount exceeds the subscription's free cash, which is its equity less the required margin. "
                               "At most {} can be released. To release more, close the position first";
    const Money available = whole_units(std::max(free_cash(state), Money{}), ask.minimum_unit).whole;
    const std::string text = worded(reason, available);
    return deny(rules::insufficient_free_cash, text.c_str());
  }
  if (state.loss_limit && virtual_capital(state, state.price) - ask.amount < state.loss_limit->level)
    return deny(rules::loss_limit_out_of_range,
                "the remaining equity would be below the subscription's loss limit. Lower or remove the limit first");

  out(CapitalReleased{ask.key, ask.investor, ask.subscription, ask.amount, true, moment.now});
}

void Subscription::decide(const State& state, const WithdrawalRequested& request, Row, const Moment& moment, Out<Events>& out) {
  if (request.investor != state.investor) {
    out(CapitalReleased{request.key, request.investor, SubscriptionId(moment.self), {}, true, moment.now});
    return;
  }
  // An exit takes no cash, so the withdrawal need not wait for it.
  if (works(state) && state.withdrawal->keeps_entry && !opens(*state.intent) && !state.foreign && is_withdrawal_covered(state))
    return void(finish_withdrawal(state, moment, out));
  if (works(state)) return withdraw_intent(state, moment, out);
  continue_withdrawal(state, moment, out);
}

// An exit runs on. The proceeds of a sale that is filled before its cancel stay here.
void Subscription::decide(const State& state, const WithdrawalCancelled&, const Moment& moment, Out<Events>& out) {
  if (!unwanted(state)) cancel_reduction(state, moment, out);
  if (state.loss_exit && !works(state)) schedule_loss_payout(moment, out);
  if (closable(state, held(state))) retry_exit(state, moment, out);
}

}  // namespace tally
