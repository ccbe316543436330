// A Merkle tree over salted leaves. The leaves are sorted by hash, so a leaf's position reveals nothing about its owner.
#pragma once

#include <string_view>
#include <vector>

#include "persistence/sha256.hpp"

namespace tally {

// SHA-256(0x00, salt, body)
Digest merkle_leaf(const Digest& salt, std::string_view body);

class MerkleTree {
 public:
  struct Neighbour {
    Digest hash;
    bool left = false;
  };

  // The number of leaves is a power of two. An inner node is SHA-256(0x01, left, right).
  explicit MerkleTree(std::vector<Digest> leaves);

  const Digest& root() const { return levels_.back().front(); }
  // Returns the siblings on the path from `leaf` to the root. The leaf must be in the tree.
  std::vector<Neighbour> path(const Digest& leaf) const;

 private:
  std::vector<std::vector<Digest>> levels_;
};

}  // namespace tally
