// A compact set of idempotency key hashes. It is stored as sorted runs, each more than twice as long as the next.
#include "actors/rules/keys/key_fingerprints.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>

namespace tally {

void KeyFingerprints::add(std::uint64_t key, std::uint32_t content) {
  const auto by_key = [](const Row& a, const Row& b) { return a.key < b.key; };
  ++count_;
  runs_.push_back(Run{Row{key, content}});
  while (runs_.size() > 1 && runs_[runs_.size() - 2].size() <= 2 * runs_.back().size()) {
    const Run last = std::move(runs_.back());
    runs_.pop_back();
    Run& before = runs_.back();
    const auto middle = static_cast<std::ptrdiff_t>(before.size());
    before.insert(before.end(), last.begin(), last.end());
    std::inplace_merge(before.begin(), before.begin() + middle, before.end(), by_key);
  }
}

std::optional<std::uint32_t> KeyFingerprints::find(std::uint64_t key) const {
  for (const Run& run : runs_) {
    const auto at = std::lower_bound(run.begin(), run.end(), key, [](const Row& row, std::uint64_t k) { return row.key < k; });
    if (at != run.end() && at->key == key) return at->content;
  }
  return std::nullopt;
}

std::size_t KeyFingerprints::size() const { return count_; }

std::uint64_t fingerprint_of(std::string_view text) { return XXH3_64bits(text.data(), text.size()); }

KeyFingerprints KeyFingerprints::counted() const {
  KeyFingerprints counted;
  counted.count_ = count_;
  return counted;
}

}  // namespace tally
