// Triggers protective stop orders at the simulated exchange: at their level, or at the open after a gap.
#include "actors/simulated_exchange/resting_stop.hpp"

#include <ranges>

#include "actors/simulated_exchange/bar_path.hpp"
#include "actors/simulated_exchange/open_bar.hpp"
#include "actors/simulated_exchange/quoted_bar.hpp"

namespace tally::matching {
namespace {

// The bar on the stop's side of the market.
BarObserved bar_on_stop_side(const VenueOrder& stop, const VenueConfigured& settings, const VenueMarket& market,
                             const BarObserved& bar, Time from) {
  return with_open_held(side_of_market(stop.command.side, settings, market.product, bar, market.quotes_of(bar)).bar, from);
}

// The time of the account's last fill in the newest bar. Returns nullopt if this stop replaces one that was already matched
// against the bar, perhaps before a split.
std::optional<Time> unprotected_since(const SimulatedExchangeState& state, const VenueMarket& market,
                                      const OrderCommanded& stop) {
  const auto is_related = [&](const VenueOrder& order) {
    return order.command.account == stop.account && order.command.batch.product == stop.batch.product;
  };
  const auto has_traded = [&](const VenueOrder& order) {
    return !is_protective(order) && !order.trades.empty() && order.trades.back().at >= market.bar->opened_at;
  };
  for (const ClosedVenueOrder& closed : state.closed | std::views::reverse) {
    if (closed.at < market.bar->opened_at) break;
    const VenueOrder& order = state.orders.at(closed.order);
    if (!is_related(order)) continue;
    if (is_protective(order) && order.status == VenueOrderStatus::canceled && order.command.stop != stop.stop &&
        closed.at >= stop.commanded_at)
      return std::nullopt;
    if (has_traded(order)) return order.trades.back().at;
  }
  for (const ClientOrderId& id : market.working)
    if (const VenueOrder& order = state.orders.at(id); is_related(order) && has_traded(order)) return order.trades.back().at;
  return std::nullopt;
}

}  // namespace

void trigger_in_closed_bar(const VenueConfigured& settings, const VenueMarket& market, Time from, VenueOrder& stop) {
  const BarObserved bar = bar_on_stop_side(stop, settings, market, *market.bar, from);
  const std::optional<Reached> trigger = reached(stop.command, from, bar);
  if (!trigger) return;
  stop.stop_reached_at = trigger->at;
  stop.stop_reached_with = trigger->price;
  if (trigger->price == bar.open) return;
  // If the stop arrived beyond its level, the path may be between two ticks.
  const std::int64_t tick = market.product.tick.units();
  const Price beyond = Price::from_units((abs(trigger->price - stop.command.stop).units() + tick - 1) / tick * tick);
  stop.stop_reached_with = stop.command.stop + (stop.command.side == Side::buy ? beyond : -beyond);
}

void trigger_at_open(const VenueConfigured& settings, const VenueMarket& market, VenueOrder& stop) {
  const BarObserved bar = bar_on_stop_side(stop, settings, market, *market.open_bar, stop.arrives_at);
  const std::optional<Reached> trigger = reached(stop.command, stop.arrives_at, bar);
  if (!trigger || trigger->at != bar.opened_at || stop.stop_reached_at != Time{}) return;
  stop.stop_reached_at = trigger->at;
  stop.stop_reached_with = trigger->price;
}

void trigger_on_arrival(const SimulatedExchangeState& state, VenueOrder& stop) {
  const VenueMarket* market = state.market(stop.command.batch.product);
  if (!market || !state.settings || market->product.tick <= Price{}) return;
  if (market->open_bar) return trigger_at_open(*state.settings, *market, stop);
  if (!market->bar || market->bar->closed_at != stop.command.commanded_at) return;
  if (const auto since = unprotected_since(state, *market, stop.command))
    trigger_in_closed_bar(*state.settings, *market, *since, stop);
}

}  // namespace tally::matching
