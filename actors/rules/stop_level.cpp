#include "actors/rules/stop_level.hpp"

#include <algorithm>
#include <utility>

namespace tally {
namespace {

// Half of the range is left for rounding and for later adjustments.
Price bounded_level(Int128 units) {
  return Price::from_units(static_cast<std::int64_t>(std::clamp<Int128>(units, INT64_MIN / 2, INT64_MAX / 2)));
}

}  // namespace

void set_stop_level(StopTerms& terms, Price mark, Time mark_at) {
  constexpr Int128 one = Ratio::whole(1).units();
  terms.priced_at = mark_at;
  terms.level.reset();
  if (!terms.ratio || mark == Price{}) return;
  const Int128 distance = Int128{abs(mark).units()} * terms.ratio->units() / one * terms.multiple.units() / one;
  const Price level = bounded_level(mark.units() - std::max<Int128>(distance, 1) * terms.direction.value);
  if (level > Price{} || mark < Price{}) terms.level = level;
}

void convert_stop_level(StopTerms& terms, const PositionsConverted& converted) {
  if (!terms.level || terms.priced_at > converted.effective_at) return;
  Price& level = *terms.level;
  if (converted.kind == FactKind::split) level = price_after_split(level, converted.new_shares, converted.old_shares);
  if (converted.kind != FactKind::spin_off) return;
  if (converted.reversal) {
    level += std::exchange(terms.spun_off, {});
    return;
  }
  terms.spun_off = converted.price != Price{}
                       ? bounded_level(Int128{converted.price.units()} * converted.new_shares / converted.old_shares)
                       : bounded_level(Int128{level.units()} * converted.cost_share.units() / Ratio::whole(1).units());
  level -= terms.spun_off;
}

Price rolled_stop_level(Price level, Price old_mark, Price new_mark) {
  if (old_mark <= Price{} || new_mark <= Price{}) return level + (new_mark - old_mark);
  return bounded_level(Int128{level.units()} * new_mark.units() / old_mark.units());
}

Price stop_level_in_ticks(Price level, Direction direction, Price tick) {
  if (tick <= Price{}) return level;
  const auto rest = (level.units() % tick.units() + tick.units()) % tick.units();
  return Price::from_units(level.units() - rest + (rest != 0 && direction.value < 0 ? tick.units() : 0));
}

}  // namespace tally
