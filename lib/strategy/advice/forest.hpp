// Inference for gradient-boosted trees. A prediction is the sum of one leaf per tree, added as floats in tree order to match
// XGBoost.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <vector>

namespace tally::advice {

// Thrown if a model file is invalid or unusable.
struct ModelError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// A tree as parallel arrays, with the root first. A node with a negative `feature` is a leaf, and `value` is its output.
// Otherwise a row goes to node `yes` if its feature is below `value`, and else to `yes` + 1.
struct Tree {
  std::vector<std::int32_t> feature;
  std::vector<float> value;
  std::vector<std::int32_t> yes;
  bool operator==(const Tree&) const = default;
};

class Forest {
 public:
  Forest() = default;
  // `base_margin` is the initial value of the sum. Throws ModelError if a tree uses a feature index >= `features`, or has an
  // invalid child index.
  Forest(float base_margin, const std::vector<Tree>& trees, std::size_t features);

  // XGBoost's margin, bit for bit. `row` has a number for each feature, floats or doubles.
  template <class Row>
  float margin(const Row& row) const {
    float sum = base_margin_;
    for (const std::uint32_t root : roots_) {
      const Node* node = &nodes_[root];
      while (node->feature >= 0) {
        const bool yes = static_cast<float>(row[static_cast<std::size_t>(node->feature)]) < node->value;
        node = &nodes_[node->yes + (yes ? 0 : 1)];
      }
      sum += node->value;
    }
    return sum;
  }

 private:
  struct Node {
    std::int32_t feature;
    float value;
    std::uint32_t yes;
  };
  void add(const Tree& tree, std::size_t features);

  float base_margin_ = 0;
  std::vector<Node> nodes_;  // the nodes of all trees
  std::vector<std::uint32_t> roots_;
};

}  // namespace tally::advice
