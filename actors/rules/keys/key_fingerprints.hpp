// A permanent set of idempotency key fingerprints, each with a fingerprint of its content (12 bytes per key).
//
// A key that was added is always found. The false positive rate is size() / 2^64. add() takes amortized O(log n) moves and find()
// takes O(log^2 n). A million keys use 16 MB.
//
// Keys are stored in sorted runs, each more than twice as long as the next. Equal histories produce equal runs.
#pragma once

#include <boost/describe.hpp>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace tally {

// A non-cryptographic hash (XXH3). A deliberate collision only gets the sender's own command denied.
std::uint64_t fingerprint_of(std::string_view text);

class KeyFingerprints {
 public:
  void add(std::uint64_t key, std::uint32_t content);
  std::optional<std::uint32_t> find(std::uint64_t key) const;
  std::size_t size() const;
  // A copy for display, with the count but without the keys.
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

}  // namespace tally
