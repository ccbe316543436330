#include "actors/investor/weights.hpp"

#include <algorithm>
#include <boost/container/small_vector.hpp>

#include "actors/rules/capital.hpp"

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

}  // namespace tally
