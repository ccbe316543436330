#include "actors/risk_authority/trading_day.hpp"

#include "actors/capital.hpp"
#include "actors/epoch.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "messages/accounting.hpp"

namespace tally {

void start_trading_day(RiskState& state, std::int64_t day) {
  if (auto& previous = state.previous_day) {
    if (day > state.day)
      *previous = {state.day, daily_loss(state), daily_loss_exceeded(state) ? std::nullopt : state.limits.daily_loss_max};
    previous->positions.clear();
    for (const auto& [id, product] : state.products)
      if (product.position != Quantity{} && !product.is_pair())
        previous->positions[id] = {product.position, product.mark, product.mark_at};
  }
  state.day = day;
  state.day_start = equity(state);
}

void take_late_close(RiskState& state, ProductId product, Price price, Time at) {
  const std::int64_t day = utc_day_number(at + -1);  // a close at midnight belongs to the day that it ends
  if (!state.previous_day || day >= state.day || price == Price{}) return;
  PreviousDay& previous = *state.previous_day;
  const auto found = previous.positions.find(product);
  if (found == previous.positions.end() || at <= found->second.mark_at) return;
  OvernightPosition& held = found->second;
  const ProductRisk& terms = state.products.at(product);
  const Money move = notional(price - held.mark, held.position, terms.multiplier);
  const Money gain = terms.currency.empty() ? move : in_account_currency(move, terms.rate);
  held.mark = price;
  held.mark_at = at;
  state.day_start += gain;
  if (day > previous.day && !previous_day_loss_exceeded(state)) {  // the days of an outage arrive one by one
    previous.day = day;
    previous.loss = {};
    previous.loss_max = state.limits.daily_loss_max;
  }
  if (day == previous.day) previous.loss -= gain;
  if (state.halts.contains(RuleId("DAILY_LOSS_EXCEEDED"))) previous.loss_max.reset();
}

// From the split on, the host converts the prices from before it.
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
