// The UTC days over which the risk authority measures the daily loss. `day_start` is the day's opening equity, and a "pause" is a
// daily-loss halt that ends with the day.
#include "actors/risk_authority/trading_day.hpp"

#include "actors/rules/capital.hpp"
#include "actors/rules/epoch.hpp"
#include "actors/rules/price_jump.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/price_jumps.hpp"
#include "messages/accounting.hpp"
#include "messages/codes.hpp"

namespace tally {

void start_trading_day(RiskState& state, std::int64_t day) {
  constexpr std::size_t ended_days_max = 8;
  if (auto& losses = state.prices.clock.losses; state.prices.live && day > state.day && daily_loss(state) != Money{}) {
    losses[state.day] = daily_loss(state);
    if (losses.size() > ended_days_max) losses.erase(losses.begin());
  }
  state.prices.clock.left_day.reset();
  if (auto& previous = state.previous_day) {
    if (day > state.day)
      *previous = {state.day, daily_loss(state),
                   state.pause || daily_loss_exceeded(state) ? std::nullopt : daily_loss_limit(state)};
    previous->positions.clear();
    for (const auto& [id, product] : state.products)
      if (product.position != Quantity{} && !product.is_pair())
        previous->positions[id] = {product.position, product.mark, product.mark_at};
    for (const auto& [id, jump] : state.jumps)
      if (const ProductRisk& product = state.products.at(id); gains_by_jump(state, product, jump.from, product.mark))
        previous->positions[id] = {product.position, jump.from, jump.from_at};
  }
  if (day > state.day) state.pause.reset();
  state.day = day;
  state.day_start = equity_without_unconfirmed_gains(state);
  state.withdrawn_loss = {};
}

void open_day(RiskState& state, Time at) {
  const std::int64_t day = utc_day_number(at);
  if (day > state.day && !state.prices.clock.checking) start_trading_day(state, day);
}

// The clock was set back to `day`. The losses of the days that ended too early count towards it again.
void reopen_trading_day(RiskState& state, std::int64_t day) {
  if (state.day <= day) return;
  RiskClock& clock = state.prices.clock;
  const auto first = clock.losses.lower_bound(day);
  Money loss;
  for (auto ended = first; ended != clock.losses.end(); ++ended) loss += ended->second;
  clock.losses.erase(first, clock.losses.end());
  clock.left_day = state.day;
  clock.reopened_loss = std::max(loss, Money{});  // a gain must not widen the limit, because the new time may be wrong too
  state.day = day;
  state.day_start += clock.reopened_loss;
  if (state.previous_day) state.previous_day.emplace();
}

// The clock was verified. If it had been set back by mistake, the interrupted day (`left_day`) continues.
void verify_trading_day(RiskState& state, std::int64_t day) {
  RiskClock& clock = state.prices.clock;
  if (clock.left_day == day) {
    state.day = day;
    state.day_start -= clock.reopened_loss;
    state.day_at = {};
  }
  clock.left_day.reset();
}

void start_pause(RiskState& state, const TradingHalted& halted) {
  if (utc_day_number(*halted.until) <= state.day) {  // a late closing price breached the limit of a day that has ended
    if (state.previous_day) state.previous_day->loss_max.reset();
    return;
  }
  state.pause = Halt{halted.key, halted.by, halted.reason};
  if (*halted.until <= state.seen_at) start_trading_day(state, state.day + 1);
}

// Applies a closing price that arrived after its day had ended. The price move counts for that day, and not for today.
void take_late_close(RiskState& state, ProductId product, Price price, Time at) {
  const std::int64_t day = utc_day_number(at + -1);  // a close at midnight belongs to the day that it ends
  if (!state.previous_day || day >= state.day || price == Price{}) return;
  PreviousDay& previous = *state.previous_day;
  const auto found = previous.positions.find(product);
  if (found == previous.positions.end() || at <= found->second.mark_at) return;
  OvernightPosition& held = found->second;
  const ProductRisk& terms = state.products.at(product);
  const bool in_doubt = state.jumps.contains(product) || is_price_jump(price, terms.mark, state.prices.jump_factor);
  if (in_doubt && gains_by_jump(state, terms, held.mark, price)) return;
  const Money move = notional(price - held.mark, held.position, terms.multiplier);
  const Money gain = terms.currency.empty() ? move : in_account_currency(move, terms.rate);
  held.mark = price;
  held.mark_at = at;
  if (day > previous.day && !previous_day_loss_exceeded(state)) {  // after an outage, the missed closes arrive day by day
    previous.day = day;
    previous.loss = {};
    previous.loss_max = daily_loss_limit(state);
  }
  const bool was_exceeded = at < terms.mark_at && daily_loss_exceeded(state);
  state.day_start += gain;
  if (state.pause && was_exceeded && !daily_loss_exceeded(state)) {  // the loss was not today's, and has been reported
    state.pause.reset();
    previous.loss_max.reset();
  }
  if (day == previous.day) previous.loss -= gain;
  if (state.halts.contains(Code::DAILY_LOSS_EXCEEDED)) previous.loss_max.reset();
}

// Converts the overnight position and its mark for a stock split, because the host converts all earlier prices from now on.
void convert_overnight_position(RiskState& state, const RecentSplit& split) {
  if (!state.previous_day) return;
  const auto found = state.previous_day->positions.find(split.product);
  if (found == state.previous_day->positions.end()) return;
  OvernightPosition& held = found->second;
  held.position = Quantity::from_units(held.position.units() * split.new_shares / split.old_shares);
  if (held.mark_at <= split.effective_at) held.mark = price_after_split(held.mark, split.new_shares, split.old_shares);
}

bool previous_day_loss_exceeded(const RiskState& state) {
  return state.previous_day && state.previous_day->loss_max && state.previous_day->loss > *state.previous_day->loss_max;
}

}  // namespace tally
