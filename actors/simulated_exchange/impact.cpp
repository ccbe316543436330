#include "actors/simulated_exchange/impact.hpp"

#include <algorithm>
#include <bit>

namespace tally::impact {
namespace {

constexpr Int128 one = 1'000'000'000;

Int128 over_up(Int128 value, Int128 by) { return (value + by - 1) / by; }

// In 1e-9.
std::int64_t share_of(const VenueModelsConfigured& models, Quantity quantity, Quantity volume) {
  const Int128 most = models.impact_share_max.units();
  if (volume <= Quantity{}) return static_cast<std::int64_t>(most);
  return static_cast<std::int64_t>(std::min(most, over_up(quantity.units() * one, volume.units())));
}

}  // namespace

std::uint64_t root_up(std::uint64_t n) {
  if (n == 0) return 0;
  std::uint64_t root = std::uint64_t{1} << ((std::bit_width(n) + 1) / 2);  // not below; Newton comes down from there
  for (;;) {
    const std::uint64_t next = (root + n / root) / 2;
    if (next >= root) break;
    root = next;
  }
  return root * root < n ? root + 1 : root;
}

Price of(const VenueModelsConfigured& models, Price price, Quantity quantity, Quantity volume) {
  if (models.impact == ImpactModel::none) return {};
  const std::int64_t share = share_of(models, quantity, volume);
  const Int128 part = models.impact == ImpactModel::volume_share
                          ? over_up(static_cast<Int128>(share) * share, one)
                          : static_cast<Int128>(root_up(static_cast<std::uint64_t>(share * one)));
  const Int128 whole = over_up(static_cast<Int128>(abs(price).units()) * models.impact_coefficient.units(), one);
  const Int128 worse = over_up(whole * part, one);
  if (worse > INT64_MAX) decimal_text::overflow("the market impact of an order");
  return Price::from_units(static_cast<std::int64_t>(worse));
}

}  // namespace tally::impact
