#include "actors/investor/weights.hpp"

#include <algorithm>
#include <boost/container/small_vector.hpp>

#include "actors/capital.hpp"

namespace tally {

void fill_by_weight(std::span<WeightedPart> parts, Money amount, Money unit) {
  boost::container::small_vector<WeightedPart*, 8> below;
  for (WeightedPart& part : parts) {
    part.equity = std::max(part.equity, Money{});
    if (part.weight > Ratio{} && amount > Money{}) below.push_back(&part);
  }
  for (std::size_t before = 0; !below.empty() && below.size() != before;) {
    before = below.size();
    Money total = amount;
    Ratio weights;
    for (const WeightedPart* part : below) {
      total += part->equity;
      weights += part->weight;
    }
    for (WeightedPart* part : below)
      part->added = std::max(scaled(total, part->weight, weights, Rounding::down) - part->equity, Money{});
    below.erase(std::remove_if(below.begin(), below.end(), [](const WeightedPart* part) { return part->added == Money{}; }),
                below.end());
  }
  for (WeightedPart* part : below) {
    part->added = whole_units(part->added, unit).whole;
    amount -= part->added;
  }
  if (!below.empty()) below.front()->added += amount;
}

}  // namespace tally
