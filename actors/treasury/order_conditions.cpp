// Derives a product's lot terms from the broker's reports, or from the settings of the simulated exchange.
#include "actors/treasury/order_conditions.hpp"

#include "actors/rules/proportion.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/rules/stake_changes.hpp"
#include "actors/rules/trading_costs.hpp"
#include "actors/treasury/paid_orders.hpp"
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

// Null if the account has left the simulated exchange, or the broker reports its own fee.
const VenueConfigured* simulated_venue_of(const TreasuryState& state, const HeldMarket& market) {
  const auto& [simulated, remote, orders] = state.costs;
  const bool applies = simulated && remote.value_or(simulated->venue) == simulated->venue && !state.reserves.real_broker;
  return applies && !market.orders.commission.rate ? &*simulated : nullptr;
}

// Unlike the cash cap's rate, this is known before the first entry.
Ratio expected_cost_rate(const TreasuryState& state, const HeldMarket& market) {
  if (const auto rate = market.orders.commission.rate) return *rate + slippage_reserve;
  const VenueConfigured* venue = simulated_venue_of(state, market);
  const Ratio rate = venue ? simulated_cost_rate(*venue) : Ratio{};
  const bool has_paid = std::ranges::any_of(state.costs.orders, [](const PaidOrder& paid) { return paid.fee > Money{}; });
  const bool is_unknown = state.costs.remote && (!venue || (rate == Ratio{} && has_paid));
  return is_unknown ? assumed_fee_min + slippage_reserve : rate;
}

// These two are in the product's currency.
Money fixed_cost_of_lot(const TreasuryState& state, const HeldMarket& market) {
  const VenueConfigured* venue = simulated_venue_of(state, market);
  if (!venue) return {};
  const ProductDefined& terms = market.terms;
  const Price ticks = Price::from_units(terms.tick.units() * (venue->half_spread_ticks + venue->slippage_ticks));
  const Money per_unit = terms.base_currency.empty() ? venue->per_unit : Money{};
  return notional(ticks, terms.lot, market.multiplier) + proportion_of(per_unit, terms.lot.units(), Quantity::whole(1).units());
}

Money minimum_commission_in(const TreasuryState& state, const HeldMarket& market) {
  if (const auto reported = market.orders.commission.minimum) return *reported;
  const VenueConfigured* venue = simulated_venue_of(state, market);
  return std::max(venue ? venue->per_order_min : Money{}, shown_minimum_commission(state, market));
}

Money rounded_up_value(const TreasuryState& state, const HeldMarket& market, Money amount) {
  return market.terms.currency.empty() ? amount : -in_account_currency(-amount, rate_of(state, market.terms.currency));
}

// The proportional cost of converting the proceeds of one lot, in the account's currency.
Money conversion_cost_of_lot(const TreasuryState& state, const HeldMarket& market, const HeldMarket& pair) {
  if (pair.terms.lot == Quantity{}) return {};
  const Money proceeds = notional(std::max(market.price.value_or(Price{}), Price{}), market.terms.lot, market.multiplier);
  const Ratio rate = std::max(expected_cost_rate(state, pair) - slippage_reserve, Ratio{});  // one reserve is enough
  return scaled(rounded_up_value(state, market, proceeds), rate, Ratio::whole(1), Rounding::up) +
         proportion_of(fixed_cost_of_lot(state, pair), proceeds.units(), pair_amount(pair.terms.lot).units());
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
  }
  terms.cost_rate = std::max(terms.cost_rate, expected_cost_rate(state, market));

  const Price price = market.price.value_or(Price{});
  const Money value = notional(price, terms.lot, market.multiplier);
  if (value <= Money{} || market.ended) return terms;
  const auto rounded_up = [&](Money amount) { return rounded_up_value(state, market, amount); };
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

void add_fixed_costs(const TreasuryState& state, ProductId product, std::vector<FixedCosts>& costs) {
  const auto found = state.markets.find(product);
  if (found == state.markets.end()) return;
  const HeldMarket& market = found->second;
  FixedCosts own{product, rounded_up_value(state, market, fixed_cost_of_lot(state, market)),
                 rounded_up_value(state, market, minimum_commission_in(state, market))};
  if (const auto pair = state.markets.find(market.terms.conversion_pair); pair != state.markets.end() && !market.terms.margin) {
    own.per_lot += conversion_cost_of_lot(state, market, pair->second);
    own.per_conversion = minimum_commission_in(state, pair->second);
  }
  if (own.per_lot + own.per_trade() > Money{}) costs.push_back(own);
}

Money smallest_purchase(const TreasuryState& state, ProductId product) {
  const HeldMarket& market = state.markets.at(product);
  return rounded_up_value(state, market, market.orders.commission.purchase_min);
}

void Treasury::evolve(State& state, const CommissionsReported& reported) {
  for (const Commission& row : reported.rows) {
    const auto market = state.markets.find(row.product);
    if (market == state.markets.end()) continue;
    // The fees of an earlier tier would look like a minimum commission.
    if (const Commission before = std::exchange(market->second.orders.commission, row); before.rate && before.rate != row.rate)
      std::erase_if(state.costs.orders, [&](const PaidOrder& paid) { return paid.product == row.product; });
  }
}

void Treasury::evolve(State& state, const InstrumentReported& instrument) {
  // At the first start, the broker may report before the profile's products are recorded.
  const auto market = counts_order_costs(state.rules) ? state.markets.try_emplace(instrument.product).first
                                                      : state.markets.find(instrument.product);
  if (market == state.markets.end()) return;
  market->second.orders.quantity_min = instrument.quantity_min;
  market->second.orders.notional_min = instrument.notional_min;
  market->second.orders.trades = instrument.trades;
  market->second.orders.is_listed = true;
}

void Treasury::evolve(State& state, const QuoteCaptured& captured) {
  const auto market = state.markets.find(captured.product);
  if (market == state.markets.end()) return;
  market->second.orders.fee_rate = captured.quote.fee_rate.value_or(assumed_fee_min);
  market->second.orders.has_gaps = captured.quote.status == QuoteStatus::none_with_gaps;
}

}  // namespace tally
