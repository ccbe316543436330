// The series of prices that past valuations used, so that a position that is corrected later can be valued at them. `at_bound`
// marks a period boundary, and `horizon` is the last journal entry whose stock splits the price reflects.
#include "node/views/statements/past_prices.hpp"

#include <algorithm>

namespace tally {
namespace {

// Keeps a point only if it follows the previous kept point by at least 1/32 of its age. A century then needs fewer than 700
// points.
void thin_past_prices(std::vector<PastPrice>& points, Time now) {
  std::vector<PastPrice> kept;
  for (const PastPrice& point : points)
    if (kept.empty() || point.at_bound || kept.back().used_at + std::max((now - point.used_at) / 32, ns_per_s) <= point.used_at)
      kept.push_back(point);
  points = std::move(kept);
}

}  // namespace

void PastPriceSeries::add(const PastPrice& point) {
  if (point.price == Price{}) return;
  if (!points.empty()) {
    PastPrice& last = points.back();
    if (last.price == point.price && last.quoted_at == point.quoted_at && last.horizon == point.horizon) {
      last.at_bound = last.at_bound || point.at_bound;
      return;
    }
  }
  if (points.size() >= past_prices_max) thin_past_prices(points, point.used_at);
  points.push_back(point);
}

void PastPriceSeries::start_with(Price price) {
  if (price != Price{} && (points.empty() || points.front().used_at != PastPrice{}.used_at))
    points.insert(points.begin(), PastPrice{.price = price});
}

// Adjusts prices quoted before the split, or already anticipating it. Any other price was quoted for the new shares, although the
// valuation wrongly applied it to the old ones.
void PastPriceSeries::convert(const PositionsConverted& split, Offset entry) {
  for (PastPrice& point : points)
    if (point.quoted_at <= split.effective_at || entry <= point.horizon)
      point.price = price_after_split(point.price, split.new_shares, split.old_shares);
}

PastPrice PastPriceSeries::at(Time time) const {
  if (points.empty()) return {};
  const auto later = std::ranges::upper_bound(points, time, {}, &PastPrice::used_at);
  return later == points.begin() ? *later : *std::prev(later);
}

}  // namespace tally
