// Exact pro rata division of an amount by weights.
#include "actors/rules/accounting/shares.hpp"

#include <algorithm>
#include <numeric>

#include "market/lots/lots.hpp"

namespace tally::accounting {
namespace {

Int128 checked_sum(const std::vector<Int128>& values) {
  Int128 sum = 0;
  for (const Int128 value : values)
    if (__builtin_add_overflow(sum, value, &sum)) decimal_text::overflow("a sum of weights");
  return sum;
}

int sign_of(Int128 value) { return value < 0 ? -1 : value > 0 ? 1 : 0; }

}  // namespace

// Rounding the cumulative sums keeps the total exact. share_out cannot be used, because weights such as equity x days exceed 64
// bits.
std::vector<Int128> shares_of(Int128 amount, const Weights& weights) {
  std::vector<Int128> shares(weights.size());
  const Int128 total = checked_sum(weights);
  if (amount == 0 || total == 0) return shares;
  Int128 cumulative_weight = 0, allocated = 0;
  for (std::size_t i = 0; i < weights.size(); ++i) {
    if (weights[i] == 0) continue;
    cumulative_weight += weights[i];
    shares[i] = prorated_units(amount, cumulative_weight, total) - allocated;
    allocated += shares[i];
  }
  return shares;
}

std::vector<Money> shares_of(Money amount, const Weights& weights) {
  std::vector<Money> shares;
  for (const Int128 units : shares_of(amount.units(), weights)) shares.push_back(Money::from_units(units));
  return shares;
}

bool has_weight(const Weights& weights) {
  return std::ranges::any_of(weights, [](Int128 weight) { return weight != 0; });
}

Weights side_of(const std::vector<Int128>& values, int side) {
  Weights weights;
  for (const Int128 value : values) weights.push_back(side == 0 || sign_of(value) == side ? value * sign_of(value) : 0);
  return weights;
}

Weights net_side_of(const std::vector<Int128>& values) { return side_of(values, sign_of(checked_sum(values))); }

std::vector<Int128> positions_of(std::span<const FactHolder> holders) {
  std::vector<Int128> positions;
  for (const FactHolder& holder : holders) positions.push_back(holder.position.units());
  return positions;
}

Quantity net_position(std::span<const FactHolder> holders) { return Quantity::from_units(checked_sum(positions_of(holders))); }

Money total_of(const std::vector<Money>& amounts) { return std::accumulate(amounts.begin(), amounts.end(), Money{}); }

Money nearest_unit(Money amount, Money unit) {
  const Money size = whole_units(abs(amount) + Money::from_units(unit.units() / 2), unit).whole;
  return amount < Money{} ? -size : size;
}

Money at_rate(Money amount, Ratio rate) { return prorated(amount, rate, Ratio::whole(1)); }

}  // namespace tally::accounting
