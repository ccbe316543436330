#include "actors/simulated_exchange/bar_path.hpp"

#include <algorithm>

namespace tally::matching {
namespace {

// The part of a straight way from `a` to `b` that lies behind it when it comes to `price`.
Time when(const Point& a, const Point& b, Price price) {
  const Int128 way = (b.price - a.price).units();
  const Int128 done = (price - a.price).units();
  return a.at + static_cast<std::int64_t>(static_cast<Int128>(b.at - a.at) * done / way);
}

Price where(const Point& a, const Point& b, Time at) {
  if (b.at <= a.at) return a.price;
  const Int128 way = (b.price - a.price).units();
  return a.price + Price::from_units(static_cast<std::int64_t>(way * (at - a.at) / (b.at - a.at)));
}

}  // namespace

Price price_on(const Path& path, Time at) {
  if (at <= path.front().at) return path.front().price;
  for (std::size_t i = 1; i < path.size(); ++i)
    if (at < path[i].at) return where(path[i - 1], path[i], at);
  return path.back().price;
}

std::optional<Reached> reached(const OrderCommanded& stop, Time arrives_at, const BarObserved& bar) {
  const auto beyond = [&](Price price) { return stop.side == Side::buy ? price >= stop.stop : price <= stop.stop; };
  const Path path = path_of(bar);
  for (std::size_t i = 1; i < path.size(); ++i) {
    if (path[i].at <= arrives_at) continue;
    const Time from = std::max(path[i - 1].at, arrives_at);
    const Point there{from, from == path[i - 1].at ? path[i - 1].price : where(path[i - 1], path[i], from)};
    if (beyond(there.price)) return there;
    if (beyond(path[i].price)) return Reached{std::max(from, when(path[i - 1], path[i], stop.stop)), stop.stop};
  }
  return std::nullopt;
}

}  // namespace tally::matching
