// Compares KeyFingerprints, the compact index of old idempotency keys, with a std::map.
#include "actors/rules/keys/key_fingerprints.hpp"

#include <map>
#include <random>

#include "messages/stored_codec.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("Each of 100,000 old keys is found with its stored value, and no other key is found") {
  std::mt19937_64 random(7);
  std::map<std::uint64_t, std::uint32_t> reference_map;
  KeyFingerprints keys;
  for (int i = 0; i < 100'000; ++i) {
    const std::uint64_t key = random();
    const auto content = static_cast<std::uint32_t>(random());
    if (reference_map.emplace(key, content).second) keys.add(key, content);
  }
  CHECK(keys.size() == reference_map.size());
  std::size_t wrong = 0;
  for (const auto& [key, content] : reference_map) wrong += keys.find(key) != content;
  for (int i = 0; i < 100'000; ++i) wrong += keys.find(random()).has_value();
  CHECK(wrong == 0);
  const auto bytes = store_state(keys);
  CHECK(bytes.size() < 16 * reference_map.size());
  CHECK(store_state(read_state<KeyFingerprints>(bytes)) == bytes);
  CHECK(keys.counted().size() == keys.size());
  CHECK_FALSE(keys.counted().find(reference_map.begin()->first));
}
