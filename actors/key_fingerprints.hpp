// Keys that were answered long ago: of each 12 bytes, for ever.
//
// Promises: a key that was added is found, with the print of what was said under it. Another is taken for one of them once in
// 2^64 / size() cases. Adding costs O(log n) moves on average, finding O(log^2 n); a million keys take 16 MB.
//
// Sorted runs, each more than twice as long as the next: equal histories give equal runs.
#pragma once

#include <boost/describe.hpp>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace tally {

// A number by which texts are told apart (XXH3). Not for enemies: who finds two texts of one number has his own command denied.
std::uint64_t fingerprint_of(std::string_view text);
inline std::uint64_t print_of(std::string_view text) { return fingerprint_of(text); }  // released name

class KeyFingerprints {
 public:
  void add(std::uint64_t key, std::uint32_t content);
  std::optional<std::uint32_t> find(std::uint64_t key) const;
  std::size_t size() const;
  // For people: how many, without each of them.
  KeyFingerprints counted() const;

 private:
  struct Row {
    std::uint64_t key = 0;
    std::uint32_t content = 0;
    BOOST_DESCRIBE_CLASS(Row, (), (key, content), (), ())
  };
  using Run = std::vector<Row>;

  std::uint64_t count_ = 0;
  std::vector<Run> runs_;  // each ascending by key

  BOOST_DESCRIBE_CLASS(KeyFingerprints, (), (), (), (count_, runs_))
};
using OldKeys = KeyFingerprints;  // released name

}  // namespace tally
