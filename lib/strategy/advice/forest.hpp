// Trees that were boosted: what they say of a row is the sum of one leaf each, in floats and in their order, as XGBoost has it.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <vector>

namespace tally::advice {

// What is read is no model that can be used.
struct ModelError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// A tree as columns, its root first. A node with `feature` below 0 is a leaf, and `value` what it adds; else a row goes to
// `yes` where its feature is below `value`, and to `yes` + 1 where not.
struct Tree {
  std::vector<std::int32_t> feature;
  std::vector<float> value;
  std::vector<std::int32_t> yes;
  bool operator==(const Tree&) const = default;
};

class Forest {
 public:
  Forest() = default;
  // Throws ModelError where a tree reads another feature than the first `features`, or does not end.
  Forest(float begin, const std::vector<Tree>& trees, std::size_t features);

  // XGBoost's margin, bit for bit. `row` has a number for each feature, floats or doubles.
  template <class Row>
  float margin(const Row& row) const {
    float sum = begin_;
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

  float begin_ = 0;
  std::vector<Node> nodes_;  // of all trees
  std::vector<std::uint32_t> roots_;
};

}  // namespace tally::advice
