#include "actors/simulated_exchange/liquidation.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>

#include "actors/simulated_exchange/matching.hpp"
#include "actors/simulated_exchange/order_costs.hpp"
#include "actors/simulated_exchange/quoted_bar.hpp"
#include "actors/simulated_exchange/reports.hpp"

namespace tally {
namespace {

// A product name that does not fit into the id is replaced by its hash.
ExecutionId liquidation_id(ProductId product, Time at) {
  const std::string prefix = "liquidation-", suffix = '-' + std::to_string(at.ns / ns_per_s);
  const std::size_t room = ExecutionId::length_max - prefix.size() - suffix.size();
  std::string name(product.text());
  if (name.size() > room || !std::ranges::all_of(name, [](char c) { return c >= '!' && c <= '~'; }))
    name = std::to_string(XXH3_64bits(name.data(), name.size())).substr(0, room);
  return ExecutionId(prefix + name + suffix);
}

// The price of `side` (the bids or asks) when `bar` is at `price`. Inside the bar, it is rounded to a tick against the order.
Price liquidation_price(const BarObserved& bar, const BarObserved& side, Price price, bool buys, Price tick) {
  if (price == bar.close) return side.close;
  if (price == bar.open) return side.open;
  const std::int64_t units = (price + (side.close - bar.close)).units();
  const std::int64_t rest = (units % tick.units() + tick.units()) % tick.units();
  return std::clamp(Price::from_units(units - rest + (buys && rest != 0 ? tick.units() : 0)), side.low, side.high);
}

}  // namespace

std::optional<VenueFactReported> liquidation_of(const SimulatedExchangeState& state, AccountId account, const BarObserved& bar,
                                                const BarQuoted* quotes, const matching::Point& point) {
  const auto position = state.positions.find({account, bar.product});
  const VenueMarket* market = state.market(bar.product);
  if (position == state.positions.end() || position->second == Quantity{} || !market || !state.settings) return std::nullopt;
  OrderCommanded order;
  order.side = position->second > Quantity{} ? Side::sell : Side::buy;
  order.quantity = abs(position->second);
  auto market_side = matching::side_of_market(order.side, *state.settings, market->product, bar, quotes);
  market_side.settings.fills = FillModel::same_close;
  market_side.bar.close = liquidation_price(bar, market_side.bar, point.price, order.side == Side::buy, market->product.tick);
  const auto quote = matching::quote(market_side.settings, state.models_or_null(), market->product, order, bar.closed_at,
                                     market_side.bar, order.quantity);
  VenueFactReported fact;
  fact.execution = liquidation_id(bar.product, point.at);
  fact.account = account;
  fact.product = bar.product;
  fact.quantity = -position->second;
  fact.price = quote->price;
  fact.amount = -matching::OrderCosts(market_side.settings, market->product).charge(quote->price, order.quantity, false);
  fact.currency = market->product.currency;
  fact.cause = "liquidation";
  fact.at = point.at;
  return fact;
}

std::optional<VenueFactReported> liquidation_of(const SimulatedExchangeState& state, AccountId account, const BarObserved& bar,
                                                Time now) {
  return liquidation_of(state, account, bar, nullptr, {now, bar.close});
}

// A liquidation also cancels the account's open orders.
void SimulatedExchange::decide(const State& state, const VenueFactReported& fact, const Moment& moment, Out<Events>& out) {
  if (fact.quantity == Quantity{} || !state.settings) return;
  for (const auto& [product, market] : state.markets)
    for (const ClientOrderId& id : market.working)
      if (const VenueOrder& order = state.orders.at(id); order.command.account == fact.account)
        reports::send(*state.settings, reports::cancellation_of(order, order.filled, moment.now, "the account was liquidated"),
                      out);
}

void SimulatedExchange::evolve(State& state, const VenueFactReported& fact) {
  if (fact.quantity != Quantity{}) state.positions[{fact.account, fact.product}] += fact.quantity;
}

}  // namespace tally
