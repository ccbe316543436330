// The division of new money among weighted parts.
#pragma once

#include <span>

#include "messages/decimal.hpp"

namespace tally {

struct WeightedPart {
  Ratio weight;
  Money equity;  // a negative one counts as zero
  Money added{};
};

// Raises the parts with the least equity for their weight to one common level, and lowers none. `amount` and each addition are
// whole units. The additions add up to `amount`, unless no part has a weight.
void fill_by_weight(std::span<WeightedPart> parts, Money amount, Money unit);

}  // namespace tally
