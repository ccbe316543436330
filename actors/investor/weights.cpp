#include "actors/investor/weights.hpp"

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <vector>

#include "actors/rules/capital.hpp"
#include "actors/rules/proportion.hpp"

namespace tally {

// Distributes `amount` by water-filling: the most underweight parts are raised to a common ratio of equity to weight, and no part
// is reduced. Additions are multiples of `unit`, and the first underweight part gets the rounding remainder.
void fill_by_weight(std::span<WeightedPart> parts, Money amount, Money unit) {
  boost::container::small_vector<WeightedPart*, 8> underweight;
  for (WeightedPart& part : parts) {
    part.equity = std::max(part.equity, Money{});
    if (part.weight > Ratio{} && amount > Money{}) underweight.push_back(&part);
  }
  for (std::size_t previous_count = 0; !underweight.empty() && underweight.size() != previous_count;) {
    previous_count = underweight.size();
    Money total = amount;
    Ratio weights;
    for (const WeightedPart* part : underweight) {
      total += part->equity;
      weights += part->weight;
    }
    for (WeightedPart* part : underweight)
      part->added = std::max(scaled(total, part->weight, weights, Rounding::down) - part->equity, Money{});
    underweight.erase(
        std::remove_if(underweight.begin(), underweight.end(), [](const WeightedPart* part) { return part->added == Money{}; }),
        underweight.end());
  }
  for (WeightedPart* part : underweight) {
    part->added = whole_units(part->added, unit).whole;
    amount -= part->added;
  }
  if (!underweight.empty()) underweight.front()->added += amount;
}

Money drain_by_weight(std::span<WeightedPart> parts, Money amount, Money unit) {
  const auto movable = [unit](const WeightedPart& part) {
    return whole_units(std::max(part.equity + part.added - part.locked, Money{}), unit).whole;
  };
  const auto take = [&](WeightedPart& part, Money wanted) {
    const Money taken = std::min({-whole_units(-wanted, unit).whole, movable(part), amount});
    part.added -= taken;
    amount -= taken;
  };
  Money unweighted;
  for (const WeightedPart& part : parts) unweighted += part.weight == Ratio{} ? movable(part) : Money{};
  const Money share = std::min(amount, unweighted);
  for (WeightedPart& part : parts)
    if (part.weight == Ratio{} && share > Money{}) take(part, proportion_of(share, movable(part).units(), unweighted.units()));

  // Each round takes the rest, or empties a part down to its locked amount.
  while (amount > Money{}) {
    std::vector<WeightedPart*> overweight;
    for (WeightedPart& part : parts)
      if (movable(part) > Money{}) overweight.push_back(&part);
    if (overweight.empty()) break;
    Money total;
    Ratio weights;
    const auto excess = [&](const WeightedPart* part) {
      const Money level = weights == Ratio{} ? Money{} : scaled(std::max(total, Money{}), part->weight, weights, Rounding::down);
      return part->equity + part->added - level;
    };
    do {
      total = -amount;
      weights = {};
      for (const WeightedPart* part : overweight) {
        total += part->equity + part->added;
        weights += part->weight;
      }
    } while (std::erase_if(overweight, [&](const WeightedPart* part) { return excess(part) <= Money{}; }) > 0);
    for (WeightedPart* part : overweight) take(*part, excess(part));
  }
  return amount;
}

}  // namespace tally
