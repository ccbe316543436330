// The cap on an unleveraged entry at a broker: quantity x quote x (1 + fee rate + reserve) is at most the subscription's cash.
// The same holds with the minimum commission in place of the fee.
//
// The cap ignores any credit that the broker offers, because in a pooled account an overdraft would first spend the other
// investors' cash. The quote can only reduce an entry, so an entry below the cap has the same size as in a backtest.
#include <algorithm>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/subscription/wishes.hpp"
#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally::wishes {
namespace {

constexpr Ratio largest_gap = per_mille(250);  // an entry that can afford this price gap does not wait for a quote

// Margined products are not capped, because their notional is not paid.
bool is_capped(const State& state, Price price) {
  return state.quote && leverage_allowed(state) <= Ratio::whole(1) && !state.margin && price > Price{};
}

Ratio entry_fee_rate(const State& state) {
  if (state.quote->fee_rate) return *state.quote->fee_rate;
  if (state.traded_notional <= Money{} || state.traded_fees <= Money{}) return assumed_fee_min;
  const Int128 paid = (state.traded_fees.units() * 1'000 - 1) / state.traded_notional.units() + 1;
  return std::clamp(per_mille(static_cast<std::int64_t>(std::min<Int128>(paid, 1'000))), assumed_fee_min, assumed_fee_max);
}

// The treasury also knows a minimum that only the account's orders have shown.
Money minimum_commission(const State& state) {
  const Money known = state.costs.per_order;
  return known == Money{} ? state.commission_min : std::max(state.commission_min, in_product_currency(state, known));
}

bool has_price_limit(const State& state) {
  if (is_growing(state) && held(state) != Quantity{}) return false;  // an addition to a position is a market order
  return state.entry && has_limit(state.entry->type) && state.entry->gives_up;
}

// The expected price of an entry whose mark is `mark`.
Price expected_entry_price(const State& state, Price mark) {
  const BrokerQuote& quote = *state.quote;
  const bool is_newest = quote.status == QuoteStatus::current && state.price_at <= state.quoted_at;
  const Price market = is_newest ? quote.price : std::max(mark, quote.price);
  if (!state.entry || state.entry->type == OrderType::market) return market;
  const std::int64_t ticks = std::max<std::int64_t>(state.entry->ticks + state.entry->limit_ticks, 0);
  const Price ordered = mark + Price::from_units(state.tick.units() * ticks);
  return has_price_limit(state) ? ordered : std::max(market, ordered);
}

Ratio price_reserve(const State& state) {
  const QuoteStatus status = state.quote->status;
  return status == QuoteStatus::current || status == QuoteStatus::none || has_price_limit(state) ? slippage_reserve : gap_reserve;
}

// The largest entry that the intent can pay for, unsigned. The cost of its exit, at the same price, is deducted first.
Quantity affordable_entry_size(const State& state, const IntentCreated& intent, Ratio reserve, bool will_convert) {
  constexpr Ratio whole = Ratio::whole(1);
  const Price price = expected_entry_price(state, intent.price);
  const auto value_of = [&](Quantity quantity) { return notional(price, quantity, state.multiplier); };
  const Ratio costs = entry_fee_rate(state) + reserve;
  const Money released = virtual_capital(state, intent.price) - intent.virtual_capital;  // capital released in this decision
  Money cash = in_product_currency(state, std::max(equity(state, price) - receivables(state) - released, Money{}));
  if (state.foreign && !state.allows_credit && !will_convert)
    cash = std::min(cash, state.foreign->cash - state.foreign->payable + value_of(state.position));
  cash -= abs(value_of(state.position + intent.close));
  if (intent.close != Quantity{})
    cash -= std::max(scaled(abs(value_of(intent.close)), entry_fee_rate(state), whole, Rounding::up), minimum_commission(state));
  Money lot_cost = value_of(state.lot);
  if (will_convert && state.costs.per_lot + state.costs.per_conversion > Money{}) {  // the conversion has a commission too
    cash -= in_product_currency(state, state.costs.per_conversion);
    lot_cost += in_product_currency(state, state.costs.per_lot);
  }
  const Money minimum = minimum_commission(state);
  const Money budget = std::min(scaled(std::max(cash, Money{}), whole, whole + costs, Rounding::down),
                                scaled(std::max(cash - minimum, Money{}), whole, whole + reserve, Rounding::down));
  return Quantity::from_units(budget.units() / std::max<Int128>(lot_cost.units(), 1) * state.lot.units());
}

// Defers an entry until the market opens. If the broker queues orders for the open, the wait may outlast the signal's expiry,
// because a queued order would too.
std::optional<QuoteWait> wait_for_open(const State& state, const Moment& moment) {
  const Subscription::Heard& signal = *state.heard;
  const Time opens_at = state.quote->opens_at;
  const RuleId obstacle(order_obstacle::market_closed);
  if (state.quote->status == QuoteStatus::closed)
    return signal.expires_at > moment.now ? std::optional(QuoteWait{obstacle, opens_at, *signal.expires_at}) : std::nullopt;
  if (signal.awaited_open && *signal.awaited_open < moment.now) return std::nullopt;  // the node was off for that session
  return QuoteWait{obstacle, opens_at, std::max(signal.expires_at.value_or(opens_at), opens_at + ns_per_day)};
}

}  // namespace

Quantity within_cash(const State& state, const IntentCreated& intent, Quantity entry, bool will_convert) {
  if (entry == Quantity{} || !is_capped(state, intent.price)) return entry;
  const Quantity size_max = affordable_entry_size(state, intent, price_reserve(state), will_convert);
  return std::clamp(entry, -size_max, size_max);
}

bool is_bound_by_cash(const State& state, const IntentCreated& intent) {
  return is_capped(state, intent.price) && state.quote->status == QuoteStatus::current && !has_price_limit(state) &&
         intent.open > affordable_entry_size(state, intent, largest_gap, false);
}

Money cost_with_reserve(const State& state, Quantity entry) {
  const Money minimum = minimum_commission(state);
  if (!is_capped(state, state.price))
    return minimum == Money{} ? Money{} : notional(state.price, entry, state.multiplier) + minimum;
  const auto value_with = [&](Ratio costs) {
    return scaled(notional(expected_entry_price(state, state.price), entry, state.multiplier), Ratio::whole(1) + costs,
                  Ratio::whole(1), Rounding::up);
  };
  return std::max(value_with(entry_fee_rate(state) + price_reserve(state)), value_with(price_reserve(state)) + minimum);
}

// Decides whether an entry that needs nearly all of the cash must wait for a current quote or for the market to open.
std::optional<QuoteWait> quote_wait(const State& state, const IntentCreated& intent, Quantity entry, const Moment& moment) {
  const Subscription::Heard& signal = *state.heard;
  if (entry == Quantity{} || !is_capped(state, intent.price) || has_price_limit(state) || signal.is_final) return std::nullopt;
  const BrokerQuote& quote = *state.quote;
  if (quote.status == QuoteStatus::none || quote.status == QuoteStatus::none_with_gaps) return std::nullopt;
  if (state.stage == Subscription::Stage::converted) return std::nullopt;  // it waited before the conversion
  if (abs(entry) <= affordable_entry_size(state, intent, largest_gap, state.auto_convert)) return std::nullopt;

  const RuleId obstacle(Code::QUOTE_MISSING);
  const std::uint32_t failures = failures_of(state, text_of(Code::QUOTE_MISSING));
  if (state.quoted_at != moment.now && failures < quote_waits_max)  // the retry fetches a new quote
    return QuoteWait{obstacle, moment.now, std::max(signal.expires_at.value_or(moment.now), moment.now + short_wait_ns)};
  if (quote.status == QuoteStatus::current) return std::nullopt;
  if (quote.status != QuoteStatus::missing) return wait_for_open(state, moment);
  const Time retry_at = moment.now + temporary_obstacle(obstacle)->delay_ns(failures);
  if (failures >= quote_waits_max || signal.expires_at <= retry_at + ns_per_s) return std::nullopt;
  return QuoteWait{obstacle, retry_at, *signal.expires_at};
}

}  // namespace tally::wishes

namespace tally {

void Subscription::evolve(State& state, const QuoteApplied& applied) {
  if (applied.product != state.product) return;
  state.quote = applied.quote;
  state.quoted_at = applied.at;
  state.tick = applied.tick;
  state.commission_min = applied.commission_min;
  if (applied.quote.status != QuoteStatus::missing) state.failures.erase(Code::QUOTE_MISSING);
}

}  // namespace tally
