// What a subscription does about signals, and about what becomes of its intents.
#include <algorithm>
#include <utility>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/subscription/lost_trades.hpp"
#include "actors/subscription/completed_lot.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/subscription/wishes.hpp"
#include "messages/assert.hpp"
#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {
namespace wishes {
namespace {

// When a flat that the market refused is tried again, after `tries` such returns in a row.
std::int64_t flat_retry_ns(std::uint32_t tries) {
  std::int64_t wait = Subscription::flat_retry_min_ns;
  for (std::uint32_t i = 0; i < tries && wait < Subscription::flat_retry_max_ns; ++i) wait *= 2;
  return std::min(wait, Subscription::flat_retry_max_ns);
}

std::string flat_retry_name(const State& state) { return "flat:" + std::to_string(state.intent ? state.intent->number : 0); }

constexpr const char* reduction_retry = "reduction";

// The alert is raised once, at the first refusal that is not routine.
void alert_unfilled_exit(const State& state, const Moment& moment, Outlet& out) {
  const bool was_quiet = exit_awaits_open(state) || state.exit_delayed;
  if (state.flat_retries > 0 && !was_quiet) return;
  out(AlertTriggered{rules::forced_flat_unfilled, Severity::critical, std::string(moment.self.text()),
                     "an exit order was not filled and is retried until the position is flat", moment.now});
}

// For a withdrawal, the book puts its rule before the reason.
std::string_view rule_of_book(const RuleId& why, std::string_view reason) {
  return why == given_back::order_unfilled ? reason.substr(0, reason.find(':')) : why.text();
}

bool was_order_cancelled(const RuleId& why, std::string_view reason) { return rule_of_book(why, reason) == Code::ORDER_CANCELED; }

std::string open_deadline_name(const State& state) { return std::string(open_deadline_prefix) + std::to_string(state.intents); }

// The obstacle for which the withdrawal waits; null if there is no withdrawal, or this is a refusal. The wait begins with a closed
// market. It outlasts other temporary obstacles, because the broker is not connected yet after a start or a wake.
const EntryObstacle* withdrawal_obstacle(const State& state, const RuleId& why, std::string_view reason, OrderCause cause) {
  if (!state.withdrawal) return nullptr;
  if (cause == OrderCause::dry_run) return temporary_obstacle(Code::MARKET_CLOSED);  // for the account, the market is closed
  const EntryObstacle* obstacle = temporary_obstacle(why, reason, cause);
  if (!obstacle || obstacle->code == Code::INSUFFICIENT_FUNDS) return nullptr;
  return obstacle->code == Code::MARKET_CLOSED || state.withdrawal->awaits_open ? obstacle : nullptr;
}

void report_wait_for_open(const State& state, Outlet& out) {
  if (state.withdrawal->awaits_open) return;
  out(PayoutHeld{state.withdrawal->key, state.investor, Code::MARKET_CLOSED, rules::awaits_open_text, PayoutHoldAction::wait});
}

// The subscription's own deadline is a fallback, so that a sale does not depend on the signal entity.
void defer_sale(const State& state, const RuleId& cause, Time at, std::string deadline, const Moment& moment, Outlet& out) {
  const Time fallback = at + Subscription::flat_retry_max_ns;
  out(EntryDeferred{SubscriptionId(moment.self), state.deferrals + 1, state.product, {}, cause, {}, at, fallback, moment.now});
  out(DeadlineSet{{Subscription::kind, moment.self}, std::move(deadline), fallback});
}

// Such a refusal raises no alert yet. A broker cancels open orders for a stock split, but only once.
bool is_routine_refusal(const State& state, const RuleId& why, std::string_view reason, OrderCause cause) {
  if (const EntryObstacle* obstacle = temporary_obstacle(why, reason, cause))
    return is_brief_obstacle(text_of(obstacle->code)) && state.flat_retries < Subscription::quiet_exit_retries;
  return state.flat_retries == 0 && was_order_cancelled(why, reason);
}

void retry_flat_later(const State& state, const RuleId& why, std::string_view reason, OrderCause cause, const Moment& moment,
                      Outlet& out) {
  const EntryObstacle* obstacle = temporary_obstacle(why, reason, cause);
  const bool market_closed = obstacle && obstacle->code == Code::MARKET_CLOSED;
  // A closed market is routine. After a start or a wake, the broker is not connected yet. The status reports an exit that stays
  // open.
  const bool still_waits = market_closed || is_routine_refusal(state, why, reason, cause) ||
                           (obstacle && obstacle->code != Code::INSUFFICIENT_FUNDS && exit_awaits_open(state));
  if (!still_waits && cause != OrderCause::unassigned_trade)  // the book raises its own alert for that
    alert_unfilled_exit(state, moment, out);
  const bool open_is_reported = obstacle && rule_of_book(why, reason) == Code::NOT_TRADING;
  const Time at = moment.now + (open_is_reported ? obstacle->delay_ns(state.flat_retries) : flat_retry_ns(state.flat_retries));
  if (obstacle && obstacle->awaits != EntryObstacle::Awaits::price) return defer_exit(state, obstacle->code, at, moment, out);
  if (was_order_cancelled(why, reason)) return defer_exit(state, Code::ORDER_CANCELED, at, moment, out);  // nobody goes first
  retry_exit_at(state, at, moment, out);
}

void retry_reduction_later(const State& state, bool is_routine, const Moment& moment, Outlet& out) {
  const char* text =
      "an order to reduce the position for a withdrawal was not filled. It is retried for about two minutes, then "
      "the free cash is paid out. If a drift holds the payout, the sale is retried once it is assigned";
  if (!is_routine && (state.flat_retries == 0 || !state.failures.contains(rules::reduction_unfilled)))
    out(AlertTriggered{rules::reduction_unfilled, Severity::critical, std::string(moment.self.text()), text, moment.now});
  out(DeadlineSet{{Subscription::kind, moment.self}, reduction_retry, moment.now + flat_retry_ns(state.flat_retries)});
}

// The broker's minimum has refused the sale of a part of the position. That does not make the position dust.
bool is_small_reduction(const State& state, const RuleId& why) {
  // An exit is such a sale too, if the position has grown since it was sent.
  const bool is_outgrown = state.intent->open == Quantity{} && unwanted(state) && abs(outstanding(state)) < abs(state.position);
  const bool reduces = is_rebalance(*state.intent) || state.intent->reason == IntentReason::withdrawal || is_outgrown;
  return reduces && given_back::is_dust(why) && abs(state.position + outstanding(state)) >= state.lot &&
         outstanding(state) != -state.position;
}

// Whether its last sale fell short at a venue that sells only what the account holds.
bool repeats_spot_sale(const State& state) {
  return !state.allows_short && state.position > Quantity{} && state.intent && state.intent->close < Quantity{} &&
         state.intent->filled - state.intent->close >= state.lot;
}

// Whether a part of an unwanted position would be left after the open intent.
bool outlasts_intent(const State& state, Quantity released = {}) {
  if (!works(state) || !unwanted(state)) return false;
  const Quantity left = state.position + outstanding(state) - released;
  return sign(left) == sign(state.position) && closable(state, left);
}

// Whether the position has grown during a reversal's exit.
bool outgrows_exit(const State& state, Quantity released = {}) {
  return outlasts_intent(state, released) && sign(state.intent->close) == -sign(state.position);
}

// Whether a bust or a drift has left an opposite position that is larger than the open entry.
bool outweighs_entry(const State& state) {
  return outlasts_intent(state) && state.intent->close == Quantity{} && sign(state.intent->open) == -sign(state.position);
}

// A reversal's entry also closes any growth of the position. If that entry is released, the exit must be sized again.
void after_partial_release(const State& state, Quantity released, const Moment& moment, Outlet& out) {
  const Quantity growth = state.position + state.intent->close - state.intent->filled;
  if (sign(growth) == sign(state.position) && outgrows_exit(state, released)) supersede_intent(state, moment, out);
}

bool is_late(const SignalReceived& signal, const Moment& moment) { return moment.now > signal.received_at; }

bool is_ours(const State& state, const SignalReceived& signal) {
  return !state.investor.empty() && signal.product == state.product && signal.source == state.source;
}

void go_flat(const State& state, const IdempotencyKey& cause, IntentReason reason, const Moment& moment, Outlet& out) {
  const bool closes_already = works(state) && !opens(*state.intent) && state.position + outstanding(state) == Quantity{};
  const bool closes_now = !works(state) && held(state) != Quantity{};
  std::optional<IntentId> closing;
  if (closes_already) closing = intent_id(moment, state.intent->number);
  if (closes_now) closing = intent_id(moment, state.intents + 1);
  if (!closes_already) supersede_intent(state, moment, out);
  if (!closes_already && withdrawal_awaits_open(state)) cancel_reduction(state, moment, out);  // the exit replaces it
  out(SignalForcedFlatHandled{SubscriptionId(moment.self), cause, state.position, closing});
  if (closes_now) close_position(state, reason, moment, out);
}

// A position that nobody wished for, while the latest signal wants none.
void keep_flat(const State& state, const Moment& moment, Outlet& out) {
  if (state.loss_exit && !works(state)) schedule_loss_payout(moment, out);  // the position may be gone
  if (outgrows_exit(state)) return supersede_intent(state, moment, out);
  const bool outgrows_dust = sign(state.dust) == sign(state.position) && abs(state.position) > abs(state.dust);
  if (outgrows_dust && !held_flat(state) && closable(state, held(state)))
    return retry_exit(state, moment, out);  // a reversal's exit had left a rest below the broker's minimum
  if (!held_flat(state) || !closable(state, state.position + outstanding(state))) return;
  if (works(state)) return supersede_intent(state, moment, out);
  close_position(state, IntentReason::late_fill, moment, out);
}

// Whether a signal arrived during the intent, and its entry has neither expired nor been cancelled since.
bool has_queued_entry(const State& state) {
  if (!state.intent->newer_signal) return false;
  if (!state.heard->is_final || !state.missed) return true;
  // A signal without a window ends only if its entry was pending.
  if (failures_of(state, text_of(Code::EXIT_OPEN)) > 0) return false;
  return !state.heard->has_window && state.missed->rule != rules::entry_expired &&
         failures_of(state, text_of(Code::QUOTE_MISSING)) == 0;
}

// Wants again what an order would have brought that was cancelled for others, as far as its terms still allow.
// `released` left the cash in this decision.
void ask_again(const State& state, Money released, const Moment& moment, Outlet& out) {
  if (state.ended) return;
  const Quantity rest = state.intent->new_shares == 0 ? outstanding(state) : rest_after_conversion(state);
  IntentCreated intent = next_intent(state, moment, IntentReason::signal, state.heard->key);
  if (sign(state.position) == -sign(rest)) intent.close = abs(state.position) < abs(rest) ? -state.position : rest;
  if (state.terms.active && !state.investor_insolvent && (state.allows_short || rest > Quantity{}))
    intent.open = rest - intent.close;
  // A bust or a drift may have reduced the position during its exit. The exit's rest must not become an entry.
  const bool has_turned = state.intent->close != Quantity{} && sign(state.position) == sign(state.intent->close);
  const Quantity entered = has_turned ? abs(state.position) : Quantity{};
  const Quantity entry_max = std::max(abs(state.intent->open) - abs(state.intent->released) - entered, Quantity{});
  if (state.intent->new_shares == 0 && abs(intent.open) > entry_max)
    intent.open = intent.open > Quantity{} ? entry_max : -entry_max;
  // After a split or a stop's fill, the exit's rest is no entry either, if the whole entry was released before.
  if (abs(state.intent->released) >= abs(state.intent->open)) intent.open = {};
  // The book may have held back a part of the exit for a drift. That part was released earlier, so `rest` lacks it.
  if (sign(state.intent->close) == -sign(state.position) && unwanted(state) && closable(state, held(state)))
    intent.close = -state.position;
  // A quote in new shares may have capped the old order.
  const Quantity uncapped = state.heard->uncapped_size;
  if (state.intent->new_shares != 0 && uncapped != Quantity{} && intent.open != Quantity{} && held(state) == Quantity{})
    intent.open = in_whole_lots(state, intent.open > Quantity{} ? uncapped : -uncapped);
  intent.virtual_capital -= released;
  intent.target = state.position + intent.close;
  Quantity entry = affordable_part(state, std::exchange(intent.open, {}), intent.target, intent.virtual_capital);
  if (entry != Quantity{} && lacks_cover(state, intent.target + entry, state.price, intent.virtual_capital)) entry = {};
  if (await_quote(state, intent, entry, moment, out)) return;
  intent.open = within_cash(state, intent, entry);
  intent.target = state.position + intent.close + intent.open;
  if (intent.open != Quantity{}) {
    intent.stop_loss_ratio = state.intent->stop_loss_ratio;
    set_entry_terms(state, intent, moment);
  }
  if (intent.close != Quantity{} || intent.open != Quantity{}) out(std::move(intent));
}

}  // namespace

Quantity rest_after_conversion(const State& state) {
  const Subscription::Intent& over = *state.intent;
  const Quantity rest = outstanding(state);
  const Quantity entry = abs(rest) < abs(over.open) ? rest : over.open;
  const Int128 lots = entry.units() * over.new_shares / over.old_shares / state.lot.units();
  const Quantity exit = sign(state.position) == -sign(over.close) ? -state.position : Quantity{};
  return exit + Quantity::from_units(lots * state.lot.units());
}

IntentCreated next_intent(const State& state, const Moment& moment, IntentReason reason, const IdempotencyKey& cause) {
  IntentCreated intent;
  intent.intent = intent_id(moment, state.intents + 1);
  intent.investor = state.investor;
  intent.source = state.source;
  intent.product = state.product;
  intent.reason = reason;
  intent.price = state.price;
  intent.price_source = state.price_source;
  intent.price_at = state.price_at;
  intent.virtual_capital = virtual_capital(state, state.price);
  intent.signal = cause;
  intent.report_end = stages_entries(state) || withdrawal_awaits_open(state) || is_resizing(state);
  intent.cash_bound = reason != IntentReason::conversion && repeats_spot_sale(state);
  if (state.loss_exit) intent.by = state.loss_exit->by;
  else if (is_stopped_out(state) && cause == state.heard->key) intent.by = state.stop->stopped->by;
  return intent;
}

void supersede_intent(const State& state, const Moment& moment, Outlet& out) {
  if (!works(state) || state.intent->cancelling || state.intent->reason == IntentReason::withdrawal) return;
  // The book reports the end of a rebalance's sale anyway. An exit replaces that sale.
  const bool is_sale = is_rebalance(*state.intent);
  if (is_sale && !unwanted(state)) return;
  out(IntentCancelRequested{intent_id(moment, state.intent->number), state.product, std::nullopt, is_sale});
}

void open_position(const State& state, Money released, bool late, const Moment& moment, Outlet& out) {
  const Subscription::Heard& signal = *state.heard;
  if (sign(held(state)) == signal.direction.value) return;  // a repeated direction does not resize
  if (state.stage != Subscription::Stage::none || stages_entries(state)) {  // follow_up creates the entry
    if (closable(state, held(state))) close_position(state, IntentReason::signal, moment, out);
    return;
  }

  IntentCreated intent = next_intent(state, moment, IntentReason::signal, signal.key);
  if (signal.price != Price{}) {
    intent.price = signal.price;
    intent.price_source = signal.price_source;
    intent.price_at = signal.price_at;
  }
  intent.virtual_capital = virtual_capital(state, intent.price) - released;
  const Sized sized = size_entry(state, signal.price, intent.virtual_capital, late, moment);
  intent.close = -held(state);
  emit_entry(state, std::move(intent), sized, moment, out);
}

void close_position(const State& state, IntentReason reason, const Moment& moment, Outlet& out) {
  // A book says when a withdrawal's intent is over, whatever became of it: what the withdrawal waits for.
  const bool withdraws = state.withdrawal || state.loss_exit;
  if (is_stopped_out(state)) reason = IntentReason::protective_stop;
  IntentCreated intent = next_intent(state, moment, withdraws ? IntentReason::withdrawal : reason, state.heard->key);
  intent.close = -state.position;
  intent.report_end = intent.report_end || state.stage != Subscription::Stage::none || (state.stop && state.stop->reopen_until);
  out(std::move(intent));
}

void retry_exit_at(const State& state, Time at, const Moment& moment, Outlet& out) {
  out(DeadlineSet{{Subscription::kind, moment.self}, flat_retry_name(state), at});
}

void defer_exit(const State& state, const RuleId& cause, Time at, const Moment& moment, Outlet& out) {
  defer_sale(state, cause, at, flat_retry_name(state), moment, out);
}

bool defer_withdrawal(const State& state, const RuleId& why, std::string_view reason, OrderCause cause, const Moment& moment,
                      Outlet& out) {
  const EntryObstacle* obstacle = withdrawal_obstacle(state, why, reason, cause);
  if (!obstacle) return false;
  report_wait_for_open(state, out);
  const std::uint32_t waits = state.withdrawal->waits;
  const std::int64_t delay = rule_of_book(why, reason) == Code::NOT_TRADING ? obstacle->delay_ns(waits) : flat_retry_ns(waits);
  defer_sale(state, obstacle->code, moment.now + delay, open_deadline_name(state), moment, out);
  return true;
}

void retry_exit(const State& state, const Moment& moment, Outlet& out) {
  if (works(state) || !unwanted(state)) return;
  close_position(state, held_flat(state) ? IntentReason::forced_flat : IntentReason::signal, moment, out);
}

void after_intent(const State& state, const RuleId& why, std::string_view text, const Moment& moment, Outlet& out,
                  OrderCause cause) {
  const Subscription::Intent& over = *state.intent;
  const bool again = why == given_back::ask_again && !is_rebalance(over);  // the resize repeats its own sale
  const bool by_market = !again && why != given_back::openings_stopped && why != given_back::stale;
  const bool turns = !over.newer_signal && over.close != Quantity{} && !again;  // and its closing is not done
  // Before its first signal a subscription does not know the lot size, so the book has to tell it that nothing can be sold.
  const bool unsellable =
      (given_back::is_dust(why) && !is_small_reduction(state, why)) || (why == rules::below_min_lot && state.lot == Quantity{});
  if (state.pending && over.new_shares != 0 && !state.withdrawal && unwanted(state))  // both parts of the reversal share one order
    return defer_exit(state, Code::STOCK_SPLIT, moment.now, moment, out);
  if (!unsellable && closable(state, held(state)) && (held_flat(state) || holds_leftover(state) || (turns && unwanted(state)))) {
    const bool refused = by_market && over.open == Quantity{} && over.filled == Quantity{} && !over.cancelling;
    const IntentReason reason = !held_flat(state)                 ? IntentReason::signal
                                : state.heard->by_operator        ? IntentReason::operator_command
                                : over.newer_signal || !by_market ? IntentReason::forced_flat
                                                                  : IntentReason::late_fill;
    if (!refused) return close_position(state, reason, moment, out);
    if (withdrawal_obstacle(state, why, text, cause) && !is_withdrawal_covered(state))
      report_wait_for_open(state, out);
    else if (state.withdrawal)
      finish_withdrawal(state, moment, out);  // which does not wait for a market that refuses
    return retry_flat_later(state, why, text, cause, moment, out);
  }
  // A reversal has cancelled the sale. The withdrawal continues when the book reports the end of the new intent.
  if (withdrawal_awaits_open(state) && over.reason == IntentReason::withdrawal && over.cancelling && !unsellable &&
      unwanted(state) && closable(state, held(state))) {
    if (!has_queued_entry(state)) return close_position(state, IntentReason::signal, moment, out);
    return open_position(state, {}, is_stale(*state.heard, moment), moment, out);
  }
  if (state.loss_exit) schedule_loss_payout(moment, out);
  WithdrawalStep step;
  // If the book holds back the whole lots of a reduction, it returns the remaining fraction last.
  const bool lots_held_back = why == rules::below_min_lot && !unsellable && abs(over.close) > state.lot;
  const bool refused = (why == given_back::order_unfilled || lots_held_back) && over.filled == Quantity{};
  const bool goes_on = state.withdrawal && !(refused && defer_withdrawal(state, why, text, cause, moment, out));
  if (goes_on && refused && state.flat_retries < Subscription::reduction_retries_max) {
    retry_reduction_later(state, is_routine_refusal(state, why, text, cause), moment, out);
  } else if (goes_on) {
    step = refused || unsellable ? finish_withdrawal(state, moment, out) : continue_withdrawal(state, moment, out);
    if (!step.finished) return;
  }
  if (held_flat(state)) return;
  if (again && !over.cancelling) ask_again(state, step.released, moment, out);  // a signal in between only repeated it
  else if (has_queued_entry(state))
    open_position(state, step.released, why == given_back::not_judged || is_stale(*state.heard, moment), moment, out);
  else if (!unsellable && (!state.withdrawal || step.finished) && unwanted(state) && closable(state, held(state)))
    close_position(state, IntentReason::signal, moment, out);  // the signal's entry is cancelled or pending, but not its exit
}

}  // namespace wishes

using namespace wishes;

void Subscription::decide(const State& state, const SignalReceived& signal, const Moment& moment, Out<Events>& out) {
  if (!is_ours(state, signal)) return;
  if (signal.roll && (!state.heard || state.heard->key != signal.key)) return;  // evolve ignored it
  warn_of_crossed_stop(state, moment, out);
  if (signal.direction.value == 0 || is_stopped_out(state)) return go_flat(state, signal.key, IntentReason::forced_flat, moment, out);
  const bool valued = signal.mark != Price{} || state.position == Quantity{};
  if (state.loss_exit || (valued && enforce_loss_limit(state, moment, out))) return;
  if (outweighs_entry(state)) return supersede_intent(state, moment, out);
  // If only the exit of a reversal is left, a signal that may wait enters after it.
  if (works(state) && sign(state.intent->open) == signal.direction.value && (opens(*state.intent) || !signal.window)) return;
  if (withdrawal_awaits_open(state) && unwanted(state) && state.position + outstanding(state) != Quantity{})
    cancel_reduction(state, moment, out);  // the exit replaces it
  if (works(state)) return supersede_intent(state, moment, out);
  open_position(state, {}, is_late(signal, moment), moment, out);
}

void Subscription::decide(const State& state, const RiskRejected& rejected, Row row, const Moment& moment, Out<Events>& out) {
  const IntentId id = rejected.intents.at(row.index);
  if (!works(state) || id.number != state.intent->number || !opens(*state.intent)) return;
  const Quantity denied = state.intent->open - state.intent->released;
  out(IntentReleased{id, state.product, denied, rejected.rule, rejected.reason});
  defer_released_entry(state, rejected.rule, rejected.reason, moment, out);
  if (outstanding(state) == denied) after_intent(state, rejected.rule, rejected.reason, moment, out);
  else after_partial_release(state, denied, moment, out);
}

void Subscription::decide(const State& state, const IntentsReturned& returned, Row row, const Moment& moment, Out<Events>& out) {
  if (returned.rule == given_back::signals_stopped || returned.rule == Code::RESTORE_INCOMPLETE) return;
  if (returned.rule == rules::drift_assigned) {  // to somebody else, so a held exit may go on
    if (closable(state, held(state))) retry_exit(state, moment, out);
    return;
  }
  const ReturnedRow& back = returned.rows.at(row.index);
  if (is_conversion(state, back.intent)) return after_conversion(state, returned, back.unfilled, moment, out);
  if (!state.intent || back.intent.number != state.intent->number) {
    if (!state.withdrawal || held_flat(state)) return keep_flat(state, moment, out);
    // What a withdrawal waited for is over, and a signal came before that was said: nobody else would go on with it.
    if (works(state)) return supersede_intent(state, moment, out);
    continue_withdrawal(state, moment, out);
    return;
  }
  // A return may concern one leg only; the intent is over when nothing of it is outstanding.
  const Quantity working = outstanding(state);
  if (back.unfilled == Quantity{} && working != Quantity{}) {  // what ended it was set aside by an operator
    out(IntentReleased{back.intent, state.product, working, returned.rule, "the intent no longer has an open order"});
    return after_intent(state, returned.rule, returned.reason, moment, out, returned.cause);
  }
  // A late fill of what comes back may stand in the same entry, and is folded already.
  const Quantity unfilled = abs(back.unfilled) < abs(working) ? back.unfilled : working;
  TALLY_ASSERT(unfilled == Quantity{} || sign(back.unfilled) == sign(working));
  if (unfilled != Quantity{}) {
    RuleId rule = is_small_reduction(state, returned.rule) ? rules::below_min_lot : returned.rule;
    // Another trade's fee in this coin has left a fraction of a lot. Unless that counts as dust, it would block the next entry.
    if (rule.text() == "FILLED" && unfilled == -held(state) && abs(unfilled) < state.lot)
      rule = given_back::quantity_below_minimum;
    out(IntentReleased{back.intent, state.product, unfilled, rule, returned.reason});
    defer_released_entry(state, returned.rule, returned.reason, moment, out, returned.cause);
  }
  if (unfilled == working) after_intent(state, returned.rule, returned.reason, moment, out, returned.cause);
  else after_partial_release(state, unfilled, moment, out);
}

void Subscription::decide(const State& state, const DriftResolved& drift, const Moment& moment, Out<Events>& out) {
  if (!may_lack_signal_of(state, drift)) keep_flat(state, moment, out);
}

// A busted closing leaves what it had closed. After a completed reversal that position is only listed, because an operator who
// corrects a quantity assigns the true trade next, and an exit would double it.
void Subscription::decide(const State& state, const FillCorrected&, Row, const Moment& moment, Out<Events>& out) {
  if (outweighs_entry(state)) return supersede_intent(state, moment, out);
  keep_flat(state, moment, out);
}

void Subscription::decide(const State& state, const DeadlineReached& deadline, const Moment& moment, Out<Events>& out) {
  if (deadline.name == loss_payout_deadline) return release_for_loss_limit(state, moment, out);
  if (deadline.name.starts_with(completed_lot_deadline)) return sell_completed_lot(state, moment, out);
  if (deadline.name == reduction_retry && state.withdrawal) {
    if (works(state)) supersede_intent(state, moment, out);  // a signal came in between
    else continue_withdrawal(state, moment, out);
    return;
  }
  if (withdrawal_awaits_open(state) && (deadline.name == open_deadline_name(state) || deadline.name == flat_retry_name(state)))
    return resume_withdrawal(state, moment, out);
  if (deadline.name != flat_retry_name(state)) return;  // another intent came since
  retry_exit(state, moment, out);
}

// It follows the investor's WithdrawalRequested, so a withdrawal that is still open here needs a trade.
void Subscription::decide(const State& state, const ClosedMarketsNoted& noted, const Moment&, Out<Events>& out) {
  if (state.withdrawal && state.withdrawal->key == noted.key && held(state) != Quantity{}) report_wait_for_open(state, out);
}

void Subscription::decide(const State& state, const FlattenPositions& command, const Moment& moment, Out<Events>& out) {
  if (!state.investor.empty()) go_flat(state, command.key, IntentReason::operator_command, moment, out);
}

}  // namespace tally
