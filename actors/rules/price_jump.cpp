#include "actors/rules/price_jump.hpp"

#include <algorithm>

namespace tally {

bool is_price_jump(Price from, Price to, Ratio factor) {
  if (from <= Price{} || to <= Price{}) return false;
  const Int128 low = std::min(from, to).units(), high = std::max(from, to).units();
  return high * Ratio::whole(1).units() >= low * factor.units();
}

}  // namespace tally
