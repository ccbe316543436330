#include "app/backtest/price_costs.hpp"

#include <algorithm>

#include "actors/simulated_exchange/matching.hpp"
#include "actors/simulated_exchange/quoted_bar.hpp"

namespace tally::backtest {

// The market stands where the venue trades an order that costs nothing.
std::optional<PriceCosts> price_costs_of(const VenueConfigured& settings, const ProductDefined& product, const BarObserved& bar,
                                         Price price, Quantity quantity, Time at, const BarQuoted* quotes) {
  VenueConfigured free = settings;
  free.half_spread_ticks = free.slippage_ticks = 0;
  free.slippage = {};
  OrderCommanded order;
  order.side = quantity > Quantity{} ? Side::buy : Side::sell;
  order.quantity = abs(quantity);
  const Time arrived = settings.fills == FillModel::next_close ? bar.opened_at : at;
  const auto quote = matching::quote(free, nullptr, product, order, arrived, bar, order.quantity, matching::Within::here);
  if (!quote || quote->at != at) return std::nullopt;
  Money half_spread =
      notional(Price::from_units(product.tick.units() * settings.half_spread_ticks), abs(quantity), multiplier_of(product));
  if (quotes) {
    const BarObserved side = matching::side_of_market(order.side, free, product, bar, quotes).bar;
    const auto quoted = matching::quote(free, nullptr, product, order, arrived, side, order.quantity, matching::Within::here);
    half_spread = notional(quoted.value_or(*quote).price - quote->price, quantity, multiplier_of(product));
  }
  const Money worse = std::max(notional(price - quote->price, quantity, multiplier_of(product)), Money{});
  const Money spread = std::clamp(half_spread, Money{}, worse);
  return PriceCosts{spread, worse - spread};
}

}  // namespace tally::backtest
