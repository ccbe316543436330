// Validates gradient-boosted decision trees and flattens them into one array. A node's children are at `yes` and `yes` + 1, and a
// negative feature marks a leaf.
#include "strategy/advice/forest.hpp"

#include <string>

namespace tally::advice {
namespace {

constexpr std::size_t nodes_max = 10'000'000;

}  // namespace

Forest::Forest(float base_margin, const std::vector<Tree>& trees, std::size_t features) : base_margin_(base_margin) {
  for (const Tree& tree : trees) add(tree, features);
}

// Children must come after their parent, which guarantees that every path through a tree ends.
void Forest::add(const Tree& tree, std::size_t features) {
  const std::size_t size = tree.feature.size(), root = nodes_.size();
  if (size == 0 || tree.value.size() != size || tree.yes.size() != size)
    throw ModelError(
        "the model file is invalid: the arrays of a decision tree have different lengths. Train or import the model again");
  if (root + size > nodes_max) throw ModelError("the model has more than " + std::to_string(nodes_max) + " nodes");
  roots_.push_back(static_cast<std::uint32_t>(root));
  for (std::size_t i = 0; i < size; ++i) {
    if (tree.feature[i] < 0) {
      nodes_.push_back({-1, tree.value[i], 0});
      continue;
    }
    const std::int64_t yes = tree.yes[i];
    const bool inside = yes > static_cast<std::int64_t>(i) && yes + 1 < static_cast<std::int64_t>(size);
    if (!inside || static_cast<std::size_t>(tree.feature[i]) >= features)
      throw ModelError(
          "the model file is invalid: a tree node refers to a missing node or feature. Train or import the model again");
    nodes_.push_back({tree.feature[i], tree.value[i], static_cast<std::uint32_t>(root + static_cast<std::size_t>(yes))});
  }
}

}  // namespace tally::advice
