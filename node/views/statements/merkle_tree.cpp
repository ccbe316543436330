#include "node/views/statements/merkle_tree.hpp"

#include <algorithm>
#include <bit>

#include "messages/assert.hpp"

namespace tally {
namespace {

Digest tagged_hash(std::byte tag, std::span<const std::byte> first, std::span<const std::byte> second) {
  Sha256 sum;
  sum.update({&tag, 1});
  sum.update(first);
  sum.update(second);
  return sum.finish();
}

}  // namespace

Digest merkle_leaf(const Digest& salt, std::string_view body) {
  return tagged_hash(std::byte{0}, salt, std::as_bytes(std::span(body)));
}

MerkleTree::MerkleTree(std::vector<Digest> leaves) {
  TALLY_ASSERT(std::has_single_bit(leaves.size()));
  std::ranges::sort(leaves);
  levels_.push_back(std::move(leaves));
  while (levels_.back().size() > 1) {
    const std::vector<Digest>& below = levels_.back();
    std::vector<Digest> level;
    for (std::size_t i = 0; i < below.size(); i += 2) level.push_back(tagged_hash(std::byte{1}, below[i], below[i + 1]));
    levels_.push_back(std::move(level));
  }
}

std::vector<MerkleTree::Neighbour> MerkleTree::path(const Digest& leaf) const {
  const std::vector<Digest>& leaves = levels_.front();
  auto index = static_cast<std::size_t>(std::ranges::lower_bound(leaves, leaf) - leaves.begin());
  TALLY_ASSERT(index < leaves.size() && leaves[index] == leaf);
  std::vector<Neighbour> path;
  for (std::size_t level = 0; level + 1 < levels_.size(); ++level, index /= 2)
    path.push_back({levels_[level][index ^ 1], index % 2 == 1});
  return path;
}

}  // namespace tally
