// Derives a product's lot terms from the broker's reports, or from the settings of the simulated exchange.
#include "actors/treasury/order_conditions.hpp"

#include "actors/rules/trading_costs.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {
namespace {

// The reserve stands in for the costs that do not grow with the price. A venue without costs needs none.
Ratio simulated_cost_rate(const VenueConfigured& venue) {
  const Ratio rate = std::max(venue.taker_fee, Ratio{}) + venue.slippage;
  const bool is_free =
      rate == Ratio{} && venue.half_spread_ticks + venue.slippage_ticks == 0 && venue.per_unit + venue.per_order_min == Money{};
  return is_free ? Ratio{} : rate + slippage_reserve;
}

std::int64_t lots_to_reach(Int128 minimum, Int128 per_lot) {
  return static_cast<std::int64_t>(std::clamp<Int128>((minimum + per_lot - 1) / per_lot, 1, std::int64_t{1} << 53));
}

}  // namespace

LotTerms current_lot_terms(const TreasuryState& state, ProductId product) {
  const auto found = state.markets.find(product);
  if (found == state.markets.end()) return {product};
  const HeldMarket& market = found->second;
  const OrderConditions& orders = market.orders;
  LotTerms terms{product, market.terms.lot};
  if (orders.fee_rate) {
    terms.cost_rate = *orders.fee_rate + slippage_reserve;
    terms.cash_cap_rate = *orders.fee_rate + (orders.has_gaps ? gap_reserve : slippage_reserve);
  } else if (state.simulated_venue) {
    terms.cost_rate = simulated_cost_rate(*state.simulated_venue);
  }

  const Price price = market.price.value_or(Price{});
  const Money value = notional(price, terms.lot, market.multiplier);
  if (value <= Money{} || market.ended) return terms;
  const auto rounded_up = [&](Money amount) {
    return market.terms.currency.empty() ? amount : -in_account_currency(-amount, rate_of(state, market.terms.currency));
  };
  terms.value = rounded_up(value);
  if (market.terms.margin) terms.margin = rounded_up(broker_margin(*market.terms.margin, terms.lot, price, market.multiplier));
  // The broker values an order at its own price, which may be lower.
  const Money notional_min = scaled(orders.notional_min, Ratio::whole(1) + terms.cost_rate, Ratio::whole(1), Rounding::up);
  terms.lots_min =
      std::max(lots_to_reach(orders.quantity_min.units(), terms.lot.units()), lots_to_reach(notional_min.units(), value.units()));
  return terms;
}

std::vector<LotTerms> subscribed_lot_terms(const TreasuryState& state, InvestorId investor) {
  std::set<ProductId> products;
  for (const SubscriptionId subscription : state.accounts[state.account_index.at(investor)].subscriptions)
    products.insert(state.book_of(subscription).product);
  std::vector<LotTerms> lots;
  lots.reserve(products.size());
  for (const ProductId product : products) lots.push_back(current_lot_terms(state, product));
  return lots;
}

void Treasury::evolve(State& state, const InstrumentReported& instrument) {
  const auto market = state.markets.find(instrument.product);
  if (market == state.markets.end()) return;
  market->second.orders.quantity_min = instrument.quantity_min;
  market->second.orders.notional_min = instrument.notional_min;
  market->second.orders.trades = instrument.trades;
}

void Treasury::evolve(State& state, const QuoteCaptured& captured) {
  const auto market = state.markets.find(captured.product);
  if (market == state.markets.end()) return;
  market->second.orders.fee_rate = captured.quote.fee_rate.value_or(assumed_fee_min);
  market->second.orders.has_gaps = captured.quote.status == QuoteStatus::none_with_gaps;
}

}  // namespace tally
