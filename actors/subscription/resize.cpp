// Resizes a subscription's position: a purchase with new money, or a sale for a rebalance. A resize that meets a temporary
// obstacle is deferred and retried. works() is true while the subscription has an open intent (a requested trade).
#include "actors/subscription/resize.hpp"

#include <algorithm>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/subscription/sale_size.hpp"

namespace tally {
namespace wishes {
namespace {

constexpr std::int64_t resize_delay_max_s = 900;
constexpr std::int64_t halt_delay_ns = ns_per_day;          // the end of the halt triggers an earlier retry
constexpr std::int64_t sale_lifetime_ns = 12 * ns_per_day;  // covers the Lunar New Year

bool is_among(const RuleId& rule, std::initializer_list<Code> codes) {
  return std::ranges::any_of(codes, [&](Code code) { return rule == code; });
}

bool is_too_small(const RuleId& rule) { return rule == rules::below_min_lot || given_back::is_dust(rule); }

// Whether a resize is retried after this refusal. Insufficient funds is final, because the entry has already tried smaller
// orders.
bool delays_resize(const RuleId& rule) {
  return is_halt(rule) || (temporary_obstacle(rule) && rule != Code::INSUFFICIENT_FUNDS) ||
         is_among(rule, {Code::ORDER_OPEN, Code::ASK_AGAIN, Code::CANCELLED, Code::OPENINGS_STOPPED, Code::STALE,
                         Code::NOT_JUDGED, Code::DRIFT_OPEN, Code::WITHDRAWAL, Code::CONTRACT_LEFT});
}

// Whether the refusal means that there was nothing to buy, so that the purchase does not count as missed.
bool needs_no_purchase(const State& state, const RuleId& rule) {
  return is_among(rule, {Code::SOURCE_FLAT, Code::ALREADY_ENTERED, Code::ACCEPTED, Code::INACTIVE, Code::NO_FREE_SLOT,
                         Code::KEPT_AS_FEE, Code::VC_EXHAUSTED, Code::SHORT_NOT_ALLOWED}) ||
         !state.terms.active || (is_too_small(rule) && held(state) != Quantity{});
}

void defer_resize(const State& state, const RuleId& obstacle, const Moment& moment, Outlet& out) {
  std::int64_t delay = std::min(std::int64_t{1} << std::min(state.resize->waits, 30U), resize_delay_max_s) * ns_per_s;
  if (const EntryObstacle* temporary = temporary_obstacle(obstacle))
    delay = std::min(delay, temporary->delay_ns(state.resize->waits));
  if (is_halt(obstacle)) delay = halt_delay_ns;
  if (obstacle.empty() || obstacle == given_back::ask_again) delay = 0;
  out(ResizeDeferred{SubscriptionId(moment.self), state.deferrals + 1, state.product, obstacle, moment.now + delay, moment.now});
}

void end_resize(const State& state, const RuleId& refusal, const Moment& moment, Outlet& out) {
  out(ResizeEnded{SubscriptionId(moment.self), state.resize->number, state.resize->key, state.resize->kind, refusal});
}

bool advance_purchase(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::Resize& resize = *state.resize;
  const RuleId& obstacle = resize.obstacle;
  const bool is_void = obstacle == Code::INACTIVE;  // the end of an open exit may not be reported
  if (obstacle != Code::ORDER_OPEN && !is_void &&
      (works(state) || converting(state) || state.pending || state.stage != Subscription::Stage::none))
    return false;
  const bool has_currency =
      resize.converted && state.conversion->number == state.intents && obstacle.empty() && held(state) != Quantity{};
  if ((resize.phase == ResizePhase::due || has_currency) && !held_flat(state)) {
    if (is_busy(state))
      defer_resize(state, Code::ORDER_OPEN, moment, out);
    else if (!enforce_loss_limit(state, moment, out))
      retry_entry(state, {}, moment, out);
  } else if (obstacle.empty() || needs_no_purchase(state, obstacle)) {
    end_resize(state, {}, moment, out);
  } else if (delays_resize(obstacle)) {
    defer_resize(state, obstacle, moment, out);
  } else {
    end_resize(state, obstacle, moment, out);
  }
  return true;
}

// The unsigned position that remains after the sale. A position that no signal opened has no stop ratio, so only the leverage
// limit bounds it.
Quantity size_to_keep(const State& state) {
  const Subscription::Resize& resize = *state.resize;
  if (resize.size) return *resize.size;
  if (resize.kind == ResizeKind::raise) return abs(state.position);  // another trade has made its size obsolete
  if (resize.kind != ResizeKind::trim && state.stop_loss_ratio)
    return size_with_capital(state, resize.capital, *state.stop_loss_ratio);
  const Quantity size = abs(affordable_part(state, state.position, {}, resize.capital));
  if (resize.kind != ResizeKind::trim || size == abs(state.position)) return size;
  // Unlike the allocation rule, a trim has not deducted the order's cost from the capital.
  return abs(affordable_part(state, state.position, {}, resize.capital - state.costs.per_trade()));
}

// Returns an unsigned quantity in whole lots.
Quantity quantity_to_sell(const State& state) {
  if (state.resize->kind == ResizeKind::release || held(state) == Quantity{}) return {};
  return in_whole_lots(state, std::max(abs(state.position) - size_to_keep(state), Quantity{}));
}

// Releases the surplus capital to the investor, up to the free cash. Foreign cash is converted first.
void finish_sale(const State& state, const RuleId& refusal, const Moment& moment, Outlet& out) {
  const Subscription::Resize& resize = *state.resize;
  const Money current_equity = equity(state, state.price);
  Money wanted = resize.kind == ResizeKind::shrink ? std::max(resize.surplus, current_equity - resize.capital) : resize.surplus;
  if (state.loss_limit) wanted = std::min(wanted, current_equity - resize.capital);
  const bool raises = resize.kind == ResizeKind::raise;
  if (raises) wanted = {};
  if (state.foreign && !resize.converted && (raises || wanted >= resize.minimum_unit)) {
    const Money missing = raises ? resize.capital - state.cash : wanted - cash_without_conversion(state, leverage_allowed(state));
    if (const Quantity sale = currency_to_sell(state, missing); sale > Quantity{})
      return sell_currency(state, sale, resize.key, moment, out);
  }
  if (const Money amount = whole_units(std::min(wanted, free_cash(state)), resize.minimum_unit).whole; amount > Money{})
    out(CapitalReleased{plan_step_key(resize.number), state.investor, SubscriptionId(moment.self), amount, true, moment.now});
  end_resize(state, refusal, moment, out);
}

void release_remainder(const State& state, const ResizeRequested& request, const ResizeRow& row, const Moment& moment,
                       Outlet& out) {
  const bool may_need_it = is_busy(state) || is_resizing(state) || state.pending || state.stage != Subscription::Stage::none;
  if (request.investor != state.investor || may_need_it || state.loss_limit || state.loss_exit) return;
  const Money idle = std::min({equity(state, row.mark) - row.capital, state.cash - state.payable,
                               free_cash(state, state.position, row.mark, leverage_allowed(state))});
  if (const Money amount = whole_units(idle, request.minimum_unit).whole; amount > Money{})
    out(CapitalReleased{plan_step_key(request.number), state.investor, SubscriptionId(moment.self), amount, true, moment.now});
}

void attempt_sale(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::Resize& resize = *state.resize;
  if (is_busy(state)) return defer_resize(state, Code::ORDER_OPEN, moment, out);
  if (resize.kind == ResizeKind::pause) return end_resize(state, {}, moment, out);
  if (state.loss_limit && resize.surplus > Money{} && resize.capital <= state.loss_limit->level)
    return end_resize(state, rules::loss_limit_out_of_range, moment, out);
  if (held(state) != Quantity{} && state.lot == Quantity{}) return defer_resize(state, {}, moment, out);
  if (held(state) != Quantity{} && !can_be_sized(state)) return end_resize(state, rules::mark_missing, moment, out);
  const Quantity sale = quantity_to_sell(state);
  if (sale == Quantity{}) return finish_sale(state, {}, moment, out);
  IntentCreated intent = next_intent(state, moment, IntentReason::rebalance, resize.key);
  intent.close = state.position > Quantity{} ? -sale : sale;
  intent.target = state.position + intent.close;
  intent.by = resize.by;
  out(std::move(intent));
}

bool advance_sale(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::Resize& resize = *state.resize;
  const RuleId& obstacle = resize.obstacle;
  const bool is_due = resize.phase == ResizePhase::due;
  if (!is_due && obstacle != Code::ORDER_OPEN && (works(state) || converting(state))) return false;
  if (is_due && moment.now - resize.at > sale_lifetime_ns)
    end_resize(state, rules::stale, moment, out);
  else if (is_due || resize.kind == ResizeKind::pause ||
           (obstacle.empty() && !resize.size && !resize.converted))  // a signal may have replaced the position
    attempt_sale(state, moment, out);
  else if (obstacle.empty() || is_too_small(obstacle) || obstacle == given_back::kept_as_fee)
    finish_sale(state, {}, moment, out);
  else if (delays_resize(obstacle) || resize.refusals < Subscription::reduction_retries_max)
    defer_resize(state, obstacle, moment, out);
  else
    finish_sale(state, obstacle, moment, out);
  return true;
}

}  // namespace

// Whether a resize must wait for another trade. A position that contradicts the latest signal counts only while its exit is being
// retried, because a busted trade or a reconciliation break can leave such a position with no exit.
bool is_busy(const State& state) {
  const bool retries_exit = state.flat_retries > 0 && unwanted(state) && closable(state, held(state));
  return works(state) || converting(state) || state.withdrawal || retries_exit;
}

bool is_halt(const RuleId& rule) {
  return is_among(
      rule, {Code::TRADING_HALTED, Code::SOURCE_HALTED, Code::INVESTOR_HALTED, Code::SUBSCRIPTION_HALTED, Code::STRATEGY_OFF,
             Code::DRAWDOWN_EXCEEDED, Code::DAILY_LOSS_EXCEEDED, Code::INPUT_QUARANTINED, Code::INVARIANT_BROKEN, Code::DRY_RUN});
}

Quantity additional_quantity_allowed(const State& state, const SignalReceived& signal) {
  const Ratio stop_ratio = state.stop_loss_ratio.value_or(signal.stop_loss_ratio.value_or(Ratio::whole(1)));
  const Quantity size = size_with_capital(state, virtual_capital(state, state.price) - state.costs.per_trade(), stop_ratio);
  return in_whole_lots(state, std::max(size - abs(state.position), Quantity{}));
}

bool advance_resize(const State& state, const Moment& moment, Outlet& out) {
  const Subscription::Resize& resize = *state.resize;
  const bool buys = is_purchase(resize.kind);
  if (state.loss_exit || (!buys && state.withdrawal)) {  // a loss limit or a withdrawal takes precedence
    end_resize(state, {}, moment, out);
    return true;
  }
  if (resize.phase != ResizePhase::waiting) return buys ? advance_purchase(state, moment, out) : advance_sale(state, moment, out);
  if (resize.obstacle != Code::ORDER_OPEN || is_busy(state) || state.pending || state.stage != Subscription::Stage::none)
    return false;
  defer_resize(state, {}, moment, out);
  return true;
}

}  // namespace wishes

void Subscription::decide(const State& state, const ResizeRequested& request, Row row, const Moment& moment, Out<Events>& out) {
  using namespace wishes;
  if (const ResizeRow& own_row = request.rows.at(row.index); own_row.kind == ResizeKind::spare)
    return release_remainder(state, request, own_row, moment, out);
  const bool interrupts = is_resizing(state) && state.resize->number == request.number && state.resize->buys_afterwards;
  if (interrupts && works(state) && opens(*state.intent)) withdraw_intent(state, moment, out);
}

void Subscription::evolve(State& state, const ResizeDeferred& deferred) {
  Resize& resize = *state.resize;
  state.deferrals = deferred.number;
  if (is_purchase(resize.kind) && deferred.obstacle != Code::ORDER_OPEN && !wishes::works(state)) state.entry_size = {};
  resize.phase = ResizePhase::waiting;
  resize.obstacle = deferred.obstacle;
  resize.converted = false;
  ++resize.waits;
  if (!deferred.obstacle.empty() && !wishes::delays_resize(deferred.obstacle)) ++resize.refusals;
}

void Subscription::evolve(State& state, const ResizeEnded& ended) {
  Resize& resize = *state.resize;
  if (resize.buys_afterwards) {
    resize = {.phase = ResizePhase::attempted,
              .number = resize.number,
              .key = resize.key,
              .at = resize.at,
              .intents_before = state.intents,
              .obstacle = given_back::ask_again};
    return;
  }
  if (is_purchase(resize.kind) && wishes::is_too_small(resize.obstacle) && ended.refusal.empty()) {  // the position is complete
    state.entry_size = {};
    state.missed.reset();
  }
  if (ended.refusal.empty() && !resize.size) return state.resize.reset();
  resize.phase = ResizePhase::ended;
  resize.obstacle = ended.refusal;
}

}  // namespace tally
