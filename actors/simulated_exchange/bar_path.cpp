// Interpolation along the assumed price path within a bar: from the open through both extremes to the close.
#include "actors/simulated_exchange/bar_path.hpp"

#include <algorithm>

namespace tally::matching {
namespace {

// The time at which the straight segment from `a` to `b` reaches `price`.
Time segment_time_at(const Point& a, const Point& b, Price price) {
  const Int128 price_change = (b.price - a.price).units();
  const Int128 price_distance = (price - a.price).units();
  return a.at + static_cast<std::int64_t>(static_cast<Int128>(b.at - a.at) * price_distance / price_change);
}

Price segment_price_at(const Point& a, const Point& b, Time at) {
  if (b.at <= a.at) return a.price;
  const Int128 price_change = (b.price - a.price).units();
  return a.price + Price::from_units(static_cast<std::int64_t>(price_change * (at - a.at) / (b.at - a.at)));
}

}  // namespace

Price price_on(const Path& path, Time at) {
  if (at <= path.front().at) return path.front().price;
  for (std::size_t i = 1; i < path.size(); ++i)
    if (at < path[i].at) return segment_price_at(path[i - 1], path[i], at);
  return path.back().price;
}

// The time and price at which a stop order triggers in the bar, if it does.
std::optional<Reached> reached(const OrderCommanded& stop, Time arrives_at, const BarObserved& bar) {
  const auto beyond = [&](Price price) { return stop.side == Side::buy ? price >= stop.stop : price <= stop.stop; };
  const Path path = path_of(bar);
  for (std::size_t i = 1; i < path.size(); ++i) {
    if (path[i].at <= arrives_at) continue;
    const Time from = std::max(path[i - 1].at, arrives_at);
    const Point start{from, from == path[i - 1].at ? path[i - 1].price : segment_price_at(path[i - 1], path[i], from)};
    if (beyond(start.price)) return start;
    if (beyond(path[i].price)) return Reached{std::max(from, segment_time_at(path[i - 1], path[i], stop.stop)), stop.stop};
  }
  return std::nullopt;
}

}  // namespace tally::matching
