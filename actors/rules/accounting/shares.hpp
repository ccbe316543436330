// Exact pro rata division of an amount, and the rounding that a broker applies.
#pragma once

#include <span>
#include <vector>

#include "messages/accounting.hpp"

namespace tally::accounting {

using Weights = std::vector<Int128>;

// Divides `amount` by weights that are not negative. The shares add up to it, and each is within one unit of its exact value.
// If all weights are zero, so are all shares.
std::vector<Int128> shares_of(Int128 amount, const Weights& weights);
std::vector<Money> shares_of(Money amount, const Weights& weights);

bool has_weight(const Weights& weights);

// Returns the absolute value of each value with the sign `side`, and zero for the others. Side 0 selects all values.
Weights side_of(const std::vector<Int128>& values, int side);

// Like side_of(), for the sign of the values' sum. Selects all values if they add up to zero.
Weights net_side_of(const std::vector<Int128>& values);

std::vector<Int128> positions_of(std::span<const FactHolder> holders);
Quantity net_position(std::span<const FactHolder> holders);
Money total_of(const std::vector<Money>& amounts);

// Half a unit is rounded away from zero.
Money nearest_unit(Money amount, Money unit);

// amount x rate, to the nearest 1e-18.
Money at_rate(Money amount, Ratio rate);

}  // namespace tally::accounting
