// When, at what price and how much of one order a bar fills. Pure arithmetic over one order and one bar; of other orders only
// what they took of the bar's volume counts.
#pragma once

#include <optional>

#include "actors/simulated_exchange/bar_path.hpp"
#include "actors/simulated_exchange/state.hpp"

namespace tally::matching {

struct Quote {
  Price price;
  bool maker = false;  // it rested, and the market came to it
  Time at{};           // within the bar
};

// What an order trades at in this bar; none where it does not, or had not arrived.
//  market  the model's price, worsened by half the spread, the slippage and the impact of `quantity`, never to or through zero
//  limit   as a market order where that is within its limit; else at its limit where the bar's range reached it and the
//          order was there when the bar opened; under high_low_path where the rest of the path reaches it
// If an order arrives while the bar is under way, the open still holds for a second, and later the price is on the bar's path.
// `arrives_at` may be later than the order's own: when a halt ended that it met. `models` may be null.
std::optional<Quote> quote(const VenueConfigured& settings, const VenueModelsConfigured* models, const ProductDefined& product,
                           const OrderCommanded& order, Time arrives_at, const BarObserved& bar, Quantity quantity);

// The same of an order whose stop was reached in this bar: `order` is what it became, a market or a limit order.
std::optional<Quote> quote(const VenueConfigured& settings, const VenueModelsConfigured* models, const ProductDefined& product,
                           const OrderCommanded& order, const Reached& stop, const BarObserved& bar, Quantity quantity);

// Whether a market order would have traded in this bar: an order that does not wait has had its chance then.
bool meets(const VenueConfigured& settings, const ProductDefined& product, Side side, Time arrives_at, const BarObserved& bar);

// How much of `leaves` a bar of this volume fills, of which orders took `taken` before: whole lots, in all at most
// `participation` of the volume but at least one lot. A bar without volume (quotes have none) and a participation of zero bound
// nothing.
Quantity fillable(const VenueConfigured& settings, const ProductDefined& product, Quantity leaves, Quantity volume,
                  Quantity taken);

// |price x quantity x multiplier| x ratio, rounded down to whole 1e-18 (towards minus infinity, so a rebate never grows).
Money fee(Price price, Quantity quantity, Multiplier multiplier, Ratio ratio);

}  // namespace tally::matching
