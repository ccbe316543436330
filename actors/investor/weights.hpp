// The division of money among weighted parts.
#pragma once

#include <span>

#include "messages/decimal.hpp"

namespace tally {

struct WeightedPart {
  Ratio weight;
  Money equity;  // negative equity counts as zero
  Money added{};
  Money locked{};
};

// Distributes `amount` by water-filling: the most underweight parts are raised to a common ratio of equity to weight, and no part
// is reduced. `amount` and each addition are multiples of `unit`. The additions sum to `amount`, unless no part has a weight.
void fill_by_weight(std::span<WeightedPart> parts, Money amount, Money unit);

// The opposite: takes `amount` from the parts with the most equity for their weight, and first from those without a weight. No
// part falls below its `locked` amount. Each `added` is a multiple of `unit`, and at most zero. Returns what could not be taken.
Money drain_by_weight(std::span<WeightedPart> parts, Money amount, Money unit);

}  // namespace tally
