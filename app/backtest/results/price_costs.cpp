// Splits the implicit cost of a simulated fill into spread and slippage.
#include "app/backtest/results/price_costs.hpp"

#include <algorithm>

#include "actors/simulated_exchange/matching.hpp"
#include "actors/simulated_exchange/quoted_bar.hpp"

namespace tally::backtest {

// The reference price is the price at which the simulated venue would fill the same order without spread or slippage.
std::optional<PriceCosts> price_costs_of(const VenueConfigured& settings, const ProductDefined& product, const BarObserved& bar,
                                         Price price, Quantity quantity, Time at, const BarQuoted* quotes) {
  VenueConfigured costless = settings;
  costless.half_spread_ticks = costless.slippage_ticks = 0;
  costless.slippage = {};
  OrderCommanded order;
  order.side = quantity > Quantity{} ? Side::buy : Side::sell;
  order.quantity = abs(quantity);
  const Time arrived = settings.fills == FillModel::next_close ? bar.opened_at : at;
  const auto quote = matching::quote(costless, nullptr, product, order, arrived, bar, order.quantity);
  if (!quote || quote->at != at) return std::nullopt;
  Money half_spread =
      notional(Price::from_units(product.tick.units() * settings.half_spread_ticks), abs(quantity), multiplier_of(product));
  if (quotes) {
    const BarObserved side = matching::side_of_market(order.side, costless, product, bar, quotes).bar;
    const auto quoted = matching::quote(costless, nullptr, product, order, arrived, side, order.quantity);
    half_spread = notional(quoted.value_or(*quote).price - quote->price, quantity, multiplier_of(product));
  }
  const Money total_cost = std::max(notional(price - quote->price, quantity, multiplier_of(product)), Money{});
  const Money spread = std::clamp(half_spread, Money{}, total_cost);
  return PriceCosts{spread, total_cost - spread};
}

}  // namespace tally::backtest
