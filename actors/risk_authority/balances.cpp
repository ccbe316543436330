// Updates the risk authority's record of cash, exchange rates and positions, including for "facts" (corporate actions and
// payments that are not trades).
#include "actors/risk_authority/balances.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"
#include "actors/rules/epoch.hpp"
#include "actors/risk_authority/equity_checkpoints.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/price_jumps.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/trading_day.hpp"
#include "actors/rules/old_journals.hpp"

namespace tally {
namespace risk_balances {
namespace {

void revalue_foreign_cash(RiskState& state) {
  state.foreign_value = {};
  for (const auto& [name, currency] : state.currencies) state.foreign_value += in_account_currency(currency.cash, currency.rate);
}

// An unregistered subscription has no signal source yet. Its position is kept in `assigned` until then, like an assigned drift.
void move_position(const RiskState& state, ProductRisk& product, SubscriptionId subscription, Quantity change) {
  product.position += change;
  const auto subscriber = state.subscribers.find(subscription);
  if (subscriber == state.subscribers.end()) return add_to(product.assigned, subscription, change);
  if (const auto waiting = product.assigned.find(subscription); waiting != product.assigned.end()) {
    change += waiting->second;
    product.assigned.erase(waiting);
  }
  add_to(product.sources, subscriber->second.source, change);
}

void add_delivered_shares(RiskState& state, const PositionsConverted& converted) {
  change_product(state, converted.into, [&](ProductRisk& product) {
    for (const ConvertedRow& row : converted.rows) move_position(state, product, row.receiver, row.delivered);
    if (converted.price != Price{} && product.mark_at <= converted.effective_at) product.mark = converted.price;
  });
}

void remember_split(RiskState& state, const PositionsConverted& split) {
  std::erase_if(state.splits, [&](const RecentSplit& earlier) { return earlier.product == split.product; });
  state.splits.push_back({split.product, split.effective_at, split.new_shares, split.old_shares});
  convert_overnight_position(state, state.splits.back());
  convert_price_jump(state, split);
  if (split.reversal) state.splits.back() = {split.product, split.effective_at};  // a 1:1 ratio stops the host's price conversion
}

// If a split is booked after post-split prices were seen, the equity was wrong meanwhile. The correction must not count as a
// loss.
void correct_equity_for_late_split(RiskState& state, const PositionsConverted& split, Money before) {
  const Money after = equity_without_unconfirmed_gains(state);
  if (after < before && after >= Money{} && state.peak > Money{}) state.peak = scaled(state.peak, after, before);
  if (utc_day_number(split.effective_at) < state.day) state.day_start += after - before;
}

}  // namespace

void add_cash(RiskState& state, const std::string& currency, Money amount) {
  if (currency.empty()) return void(state.cash += amount);
  state.currencies[currency].cash += amount;
  revalue_foreign_cash(state);
}

void set_rate(RiskState& state, const std::string& currency, Price rate, Time at) {
  CurrencyRisk& currency_risk = state.currencies[currency];
  if (rate <= Price{} || newest_of(currency_risk.rate_at, at) != at) return;
  currency_risk.rate_at = at;
  if (std::exchange(currency_risk.rate, rate) == rate) return;
  revalue_foreign_cash(state);
  for (const auto& [id, product] : state.products)
    if (product.currency == currency) change_product(state, id, [&](ProductRisk& foreign) { foreign.rate = rate; });
}

void add_pair_cash(RiskState& state, const ProductRisk& product, Quantity quantity, Price price) {
  if (!product.is_pair()) return;
  set_rate(state, product.base_currency, price, {});
  add_cash(state, product.base_currency, notional(Price::whole(1), quantity, product.multiplier));
}

}  // namespace risk_balances

void RiskAuthority::evolve(State& state, const AccountConfigured& account) {
  state.rate_age_ms_max = account.rate_age_ms_max;
  state.prices.jump_factor = account.price_jump_factor;
}

// The peak is not raised here: on an ex-date, the mark still includes the dividend.
void RiskAuthority::evolve(State& state, const CashAttributed& attributed) {
  if (attributed.kind == FactKind::dividend && state.prices.live && counts_dividends_on_ex_dates(state.rules))
    open_day(state, std::min(attributed.effective_at, attributed.at));
  Money sum;
  for (const CashRow& row : attributed.rows) {
    sum += row.amount();
    if (row.subscription.empty() && attributed.currency.empty()) state.idle += row.amount();
  }
  const EquityCheckpoint before = equity_checkpoint(state, EquityCause::cash_fact, attributed.fact, sum);
  risk_balances::add_cash(state, attributed.currency, sum);
  // Funding is so frequent that it would displace all other checkpoints.
  if (attributed.fact != 0 && sum != Money{} && attributed.kind != FactKind::funding) keep_checkpoint(state, before);
}

void RiskAuthority::evolve(State& state, const PositionsConverted& converted) {
  using namespace risk_balances;
  EquityCheckpoint before = equity_checkpoint(state, EquityCause::position_fact, converted.fact);
  const bool is_split = converted.kind == FactKind::split && converted.new_shares != converted.old_shares;
  const bool is_late = state.products[converted.product].mark_at > converted.effective_at;
  const bool pauses_for_loss = state.pause && daily_loss_exceeded(state);
  Money cash;
  change_product(state, converted.product, [&](ProductRisk& product) {
    for (const ConvertedRow& row : converted.rows) {
      move_position(state, product, row.subscription, row.after - row.before);
      cash += row.cash + row.residual;
    }
    if (converted.kind == FactKind::opening_balance) product.mark = converted.mark;
    if (is_split && !is_late) product.mark = price_after_split(product.mark, converted.new_shares, converted.old_shares);
    // If bars drive the clock, an open order means that nothing has traded since the mark. That time counts as a market closure,
    // so that the renewed order is not denied for a stale price.
    if (is_split && !is_late && renews_orders_after_split(state.rules) && !state.previous_day && !product.reservations.empty())
      product.closure = {product.mark_at, std::max(product.closure.opens_at, converted.effective_at)};
    if (converted.kind == FactKind::spin_off && !is_late && converted.mark != Price{}) product.mark = converted.mark;
  });
  add_cash(state, converted.currency, cash);
  drop_jump_if_flat(state, converted.product);
  if (!converted.into.empty()) add_delivered_shares(state, converted);
  if (converted.kind == FactKind::spin_off && state.previous_day) state.previous_day->positions.erase(converted.product);
  if (is_split) remember_split(state, converted);
  const bool is_fact = converted.kind != FactKind::opening_balance;
  if (converted.reversal ? !is_fact : is_split && is_late) {
    correct_equity_for_late_split(state, converted, before.equity);
    before.day = std::min(before.day, utc_day_number(converted.effective_at));
  }
  if (is_fact) (converted.reversal ? restore_checkpoint : keep_checkpoint)(state, before);
  // The loss was only apparent, because the new price arrived before the new shares.
  if (is_fact && pauses_for_loss && !daily_loss_exceeded(state)) state.pause.reset();
  ++state.conversions;
}

void RiskAuthority::evolve(State& state, const PositionsSettled& settled) {
  keep_checkpoint(state, equity_checkpoint(state, EquityCause::position_fact, settled.fact));
  Money cash;
  change_product(state, settled.product, [&](ProductRisk& product) {
    for (const SettledRow& row : settled.rows) {
      risk_balances::move_position(state, product, row.subscription, row.quantity);
      cash += row.cash + row.residual;
    }
  });
  risk_balances::add_cash(state, settled.currency, cash);
  drop_jump_if_flat(state, settled.product);
  ++state.conversions;
}

}  // namespace tally
