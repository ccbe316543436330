// Detects risk limits that price moves breach without a trade, and computes the bounds within which none can be breached.
#include "actors/risk_authority/limit_watch.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"
#include "actors/risk_authority/price_jumps.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/trading_day.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

const RuleId drawdown_rule(Code::DRAWDOWN_EXCEEDED);
const RuleId daily_loss_rule(Code::DAILY_LOSS_EXCEEDED);
const RuleId gross_rule(Code::GROSS_NOTIONAL_EXCEEDED);
const RuleId leverage_rule(Code::LEVERAGE_EXCEEDED);

// Equity may exceed its peak by 1/1,000 before a new peak is recorded.
constexpr std::int64_t equity_peak_divisor = 1'000;

bool alerted_today(const RiskState& state, const RuleId& rule) {
  const auto alerted = state.violated.find(rule);
  return alerted != state.violated.end() && alerted->second == state.day;
}

Money drawdown_allowed(const RiskState& state) { return share_of(std::max(state.peak, Money{}), *state.limits.drawdown_max); }

// The result is negative if equity is negative, so that any position exceeds it.
Money exposure_allowed_by_leverage(const RiskState& state) {
  const Money equity = carrying_equity(state);
  return equity < Money{} ? equity : share_of(equity, *state.limits.leverage_max);
}

// Adds the positions to the watch. Foreign cash is attached to the first position in its currency. Returns the remaining cash,
// whose value depends on no watched price.
Money watch_positions(const RiskState& state, PriceWatch& out) {
  Money cash = state.cash + state.foreign_value;
  boost::container::flat_set<std::string_view> watched;
  for (const auto& [id, product] : state.products) {
    const bool foreign = !product.currency.empty();
    if (product.position == Quantity{} || product.is_pair() || (foreign && product.rate == Price{})) continue;
    out.held.push_back({id, product.position, product.multiplier, product.mark, product.rate});
    if (!foreign || !watched.insert(product.currency).second) continue;
    out.held.back().foreign_cash = state.currencies.at(product.currency).cash;
    cash -= in_account_currency(out.held.back().foreign_cash, product.rate);
  }
  return cash;
}

Violation daily_loss_violation(const RiskState& state, std::int64_t day, Money loss, Money limit) {
  if (!state.equity_limits.daily_loss_halt_ends)
    return {daily_loss_rule.text(), true, loss, limit,
            worded("Equity fell by {} within one UTC day, above the daily loss limit of {}. Entries are halted.", loss, limit)};
  std::string reason = "Equity fell by " + recorded_money_text(loss) + " within one UTC day, above the daily loss limit of " +
                       recorded_money_text(limit) + ". Entries wait until that day has ended. No action is needed.";
  return {text_of(Code::DAILY_LOSS_PAUSE), true, loss, limit, std::move(reason), Time{(day + 1) * ns_per_day}};
}

bool awaits_second_price(const RiskState& state) {
  return std::ranges::any_of(state.jumps, [](const auto& jump) { return !jump.second.price_agrees; });
}

}  // namespace

std::vector<Violation> violations_of(const RiskState& state) {
  std::vector<Violation> violations;
  if (drawdown_confirmed(state) && !state.halts.contains(drawdown_rule))
    violations.push_back(
        {drawdown_rule.text(), true, drawdown(state), drawdown_allowed(state),
         worded("Equity fell by {} from its peak of {}, above the drawdown limit of {} times the peak. Entries are halted.",
                drawdown(state), state.peak, *state.limits.drawdown_max)});
  if (!state.halts.contains(daily_loss_rule)) {
    const bool by_late_close = previous_day_loss_exceeded(state);
    if (const auto& previous = state.previous_day; by_late_close)
      violations.push_back(daily_loss_violation(state, previous->day, previous->loss, *previous->loss_max));
    if (daily_loss_exceeded(state) && (state.equity_limits.daily_loss_halt_ends ? !state.pause : !by_late_close))
      violations.push_back(daily_loss_violation(state, state.day, daily_loss(state), *daily_loss_limit(state)));
  }
  if (state.totals.open == 0) return violations;
  // The cached exposure includes open orders, so it is an upper bound for the positions. The products are summed only if this
  // bound exceeds a limit.
  const RiskLimits& limits = state.limits;
  const std::optional<Money> gross_max = gross_limit(state);
  const bool may_exceed_gross = gross_max && state.totals.exposed > *gross_max && !alerted_today(state, gross_rule);
  const bool may_exceed_leverage =
      limits.leverage_max && state.totals.exposed > exposure_allowed_by_leverage(state) && !alerted_today(state, leverage_rule);
  if (!may_exceed_gross && !may_exceed_leverage) return violations;
  const Money exposure = gross_notional(state);
  if (may_exceed_gross && exposure > *gross_max)
    violations.push_back(
        {gross_rule.text(), false, exposure, *gross_max,
         worded("Price moves raised the account's gross exposure to {}, above the limit of {}.", exposure, *gross_max)});
  if (may_exceed_leverage && exposure > Money{} && exposure > exposure_allowed_by_leverage(state))
    violations.push_back(
        {leverage_rule.text(), false, exposure, exposure_allowed_by_leverage(state),
         worded("After price moves, the gross exposure is {} on an equity of {} in subscriptions, above the leverage "
                "limit of {}x.",
                exposure, carrying_equity(state), *limits.leverage_max)});
  return violations;
}

// Sets the bounds on the positions' net market value, exposure and leverage beyond which the host must deliver new prices.
void RiskAuthority::watches(const State& state, PriceWatch& out) {
  out.splits = state.splits;
  if (state.totals.open == 0) return;
  const Money cash = watch_positions(state, out);
  const RiskLimits& limits = state.limits;
  const auto raise_equity_floor = [&](Money equity) {
    out.worth_least = std::max(out.worth_least.value_or(equity - cash), equity - cash);
  };
  if (limits.drawdown_max && !state.halts.contains(drawdown_rule))
    raise_equity_floor(state.peak - drawdown_allowed(state) - loss_in_doubt(state));
  if (const auto loss_max = daily_loss_limit(state); loss_max && !state.pause && !state.halts.contains(daily_loss_rule))
    raise_equity_floor(state.day_start - *loss_max);
  const Money tolerance_base = state.peak > Money{} ? state.peak : state.totals.exposed;
  out.stale_most = Money::from_units(tolerance_base.units() / equity_peak_divisor);
  out.worth_most = state.peak - cash + *out.stale_most;
  if (!state.jumps.empty()) out.worth_most = std::max(*out.worth_most, equity(state) - cash + *out.stale_most);
  if (awaits_second_price(state)) out.worth_least = out.worth_most = equity(state) - cash;
  if (!alerted_today(state, gross_rule)) {
    out.gross_most = limits.gross_notional_max;
    if (const auto& fraction = state.equity_limits.gross_notional_fraction_max) out.gross_fraction_most = {*fraction, cash};
  }
  if (limits.leverage_max && !alerted_today(state, leverage_rule)) out.leverage_most = limits.leverage_max;
  out.cash = cash - state.idle;
}

// A fingerprint of the state on which watches() depends. The host recomputes the bounds only if it changes. Positions and marks
// need no value of their own, because they change the cash and the total market value.
std::array<Int128, 12> RiskAuthority::watch_basis(const State& state) {
  Int128 violated = 0;
  for (const auto& [rule, day] : state.violated) violated = violated * 1'000'003 + day;
  const Int128 jump_and_pause_bits =
      Int128(state.jumps.size()) * 4 + (awaits_second_price(state) ? 2 : 0) + (state.pause ? 1 : 0);
  return {state.cash.units(),
          state.totals.marked.units(),
          state.peak.units(),
          state.day_start.units(),
          state.idle.units(),
          state.day,
          Int128(state.limits_version),
          Int128(state.halt_count),
          (jump_and_pause_bits << 32) + Int128(state.halts.size() << 16),
          violated,
          state.foreign_value.units(),
          Int128(state.conversions)};
}

}  // namespace tally
