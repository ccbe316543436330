#include "actors/simulated_exchange/matching.hpp"

#include "actors/simulated_exchange/bar_path.hpp"
#include "actors/simulated_exchange/impact.hpp"

namespace tally::matching {
namespace {

constexpr std::int64_t ratio_one = 1'000'000'000;

std::int64_t ticks_up(Int128 units, std::int64_t tick) {
  return units == 0 ? 0 : static_cast<std::int64_t>((units + tick - 1) / tick);
}

// The price of a market order that trades around `base`. `impact`: on top of the slippage.
inline Price market_price(const VenueConfigured& settings, const ProductDefined& product, Side side, Price base, Price impact) {
  const Price tick = product.tick;
  const Int128 share = static_cast<Int128>(abs(base).units()) * settings.slippage.units();
  const Int128 slipped = (share == 0 ? 0 : (share + ratio_one - 1) / ratio_one) + impact.units();
  const std::int64_t ticks = settings.half_spread_ticks + settings.slippage_ticks + ticks_up(slipped, tick.units());
  const Price worse = Price::from_units(ticks * tick.units());
  if (side == Side::buy) return base + worse;
  return base > Price{} && !product.negative_prices ? std::max(base - worse, tick) : base - worse;
}

bool is_within(Side side, Price price, Price limit) { return side == Side::buy ? price <= limit : price >= limit; }

// On the path at that moment of the bar, to whole ticks, against the order.
Price price_at(const Path& path, Time at, Side side, Price tick) {
  std::size_t i = 1;
  while (i + 1 < path.size() && path[i].at <= at) ++i;
  const Point& a = path[i - 1];
  const Point& b = path[i];
  if (at <= a.at || b.at <= a.at) return a.price;
  const Int128 steps = static_cast<Int128>((b.price - a.price).units()) * (at - a.at);
  const Int128 span = static_cast<Int128>(b.at - a.at) * tick.units();
  const Int128 down = steps / span - (steps % span < 0 ? 1 : 0);
  const bool whole = steps % span == 0;
  const auto ticks = static_cast<std::int64_t>(side == Side::buy && !whole ? down + 1 : down);
  return a.price + Price::from_units(ticks * tick.units());
}

// Where market orders that arrive at `arrives_at` trade in a bar; none where they do not.
struct Base {
  Price price;
  Time at;
};

constexpr std::int64_t open_holds_ns = ns_per_s;

// Whether an order is there when the bar opens, as far as a bar can tell.
bool at_opening(Time arrives_at, const BarObserved& bar) {
  return arrives_at - bar.opened_at <= std::min(open_holds_ns, (bar.closed_at - bar.opened_at) / 2);
}

inline std::optional<Base> base_of(FillModel fills, Side side, Price tick, Time arrives_at, const BarObserved& bar) {
  const bool under_way = bar.opened_at < arrives_at && arrives_at < bar.closed_at;
  if (under_way && (fills == FillModel::next_open || fills == FillModel::same_close))
    return Base{at_opening(arrives_at, bar) ? bar.open : price_at(path_of(bar), arrives_at, side, tick), arrives_at};
  switch (fills) {
    case FillModel::next_open: return bar.opened_at >= arrives_at ? std::optional(Base{bar.open, bar.opened_at}) : std::nullopt;
    case FillModel::same_close: return bar.closed_at >= arrives_at ? std::optional(Base{bar.close, bar.closed_at}) : std::nullopt;
    case FillModel::next_close: return bar.closed_at > arrives_at ? std::optional(Base{bar.close, bar.closed_at}) : std::nullopt;
    case FillModel::high_low_path: break;
  }
  if (bar.closed_at <= arrives_at) return std::nullopt;
  const Time at = std::max(arrives_at, bar.opened_at);
  return Base{price_at(path_of(bar), at, side, tick), at};
}

// When the rest of the path comes to the limit.
std::optional<Quote> touch(const OrderCommanded& order, const BarObserved& bar, Time from) {
  const Path path = path_of(bar);
  const Price limit = order.limit;
  for (std::size_t i = 1; i < path.size(); ++i) {
    if (path[i].at <= from || !is_within(order.side, path[i].price, limit)) continue;
    const Point& a = path[i - 1];
    const Point& b = path[i];
    const Int128 way = (b.price - a.price).units(), done = (limit - a.price).units();
    const auto after = way == 0 ? 0 : static_cast<std::int64_t>(static_cast<Int128>(b.at - a.at) * done / way);
    return Quote{limit, true, std::max(from, a.at + after)};
  }
  return std::nullopt;
}

}  // namespace

bool meets(const VenueConfigured& settings, const ProductDefined& product, Side side, Time arrives_at, const BarObserved& bar) {
  return base_of(settings.fills, side, product.tick, arrives_at, bar).has_value();
}

std::optional<Quote> quote(const VenueConfigured& settings, const VenueModelsConfigured* models, const ProductDefined& product,
                           const OrderCommanded& order, const Reached& stop, const BarObserved& bar, Quantity quantity) {
  const Price impact = models ? impact::of(*models, stop.price, quantity, bar.volume) : Price{};
  const Price at_market = market_price(settings, product, order.side, stop.price, impact);
  if (order.type == OrderType::market || is_within(order.side, at_market, order.limit)) return Quote{at_market, false, stop.at};
  return settings.fills == FillModel::high_low_path ? touch(order, bar, stop.at) : std::nullopt;
}

std::optional<Quote> quote(const VenueConfigured& settings, const VenueModelsConfigured* models, const ProductDefined& product,
                           const OrderCommanded& order, Time arrives_at, const BarObserved& bar, Quantity quantity) {
  const auto base = base_of(settings.fills, order.side, product.tick, arrives_at, bar);
  if (!base) return std::nullopt;
  const Price impact = models ? impact::of(*models, base->price, quantity, bar.volume) : Price{};
  const Price at_market = market_price(settings, product, order.side, base->price, impact);
  if (order.type == OrderType::market || is_within(order.side, at_market, order.limit)) return Quote{at_market, false, base->at};
  if (settings.fills == FillModel::high_low_path) return touch(order, bar, base->at);
  const Price reached = order.side == Side::buy ? bar.low : bar.high;
  if (at_opening(arrives_at, bar) && is_within(order.side, reached, order.limit)) return Quote{order.limit, true, base->at};
  return std::nullopt;
}

Quantity fillable(const VenueConfigured& settings, const ProductDefined& product, Quantity leaves, Quantity volume,
                  Quantity taken) {
  if (settings.participation == Ratio{} || volume <= Quantity{}) return leaves;
  const Int128 lot = product.lot.units();
  const Int128 share = static_cast<Int128>(volume.units()) * settings.participation.units() / ratio_one;
  const Int128 left = std::max<Int128>(std::max<Int128>(share / lot, 1) * lot - taken.units(), 0);
  return Quantity::from_units(std::min<Int128>(left, leaves.units()));
}

Money fee(Price price, Quantity quantity, Multiplier multiplier, Ratio ratio) {
  const Int128 value = abs(notional(price, quantity, multiplier)).units();
  const Int128 parts = (value % ratio_one) * ratio.units();
  const Int128 down = parts / ratio_one - (parts % ratio_one < 0 ? 1 : 0);
  Int128 whole{};
  if (__builtin_mul_overflow(value / ratio_one, static_cast<Int128>(ratio.units()), &whole)) decimal_text::overflow("fee");
  return Money::from_units(whole) + Money::from_units(down);
}

}  // namespace tally::matching
