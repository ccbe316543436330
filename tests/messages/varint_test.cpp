// The varint decoder must agree with a byte-by-byte reference, for every length, for any trailing bytes and for invalid input.
#include <optional>
#include <random>
#include <vector>

#include "messages/stored_reader.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

using Wide = unsigned __int128;

struct Read {
  Wide value = 0;
  std::size_t size = 0;
  bool operator==(const Read&) const = default;
};

// The reference decoder. Returns nullopt if the value is truncated, overlong, or wider than `bits`.
std::optional<Read> reference_decode(const std::vector<std::byte>& bytes, int bits) {
  Read read;
  for (int shift = 0; read.size < bytes.size(); shift += 7) {
    const auto byte = std::to_integer<unsigned>(bytes[read.size++]);
    if (shift >= bits || (bits - shift < 7 && (byte & 0x7F) >> (bits - shift) != 0)) return std::nullopt;
    read.value |= static_cast<Wide>(byte & 0x7F) << shift;
    if (byte < 0x80) return byte == 0 && shift != 0 ? std::nullopt : std::optional(read);
  }
  return std::nullopt;
}

template <class Decode>
std::optional<Read> decoded_with(const std::vector<std::byte>& bytes, Decode decode) {
  StoreReader in(bytes);
  try {
    const Wide value = decode(in);
    return Read{value, bytes.size() - in.remaining()};
  } catch (const StoredError&) {
    return std::nullopt;
  }
}

}  // namespace

TEST_CASE("The varint decoder agrees with the reference for every length and any trailing bytes") {
  std::mt19937 random(7);
  std::size_t refused = 0, wide = 0;
  for (int round = 0; round < 200'000; ++round) {
    std::vector<std::byte> bytes;
    for (std::size_t more = random() % 21; more > 0; --more) bytes.push_back(static_cast<std::byte>(random() | 0x80));
    bytes.push_back(static_cast<std::byte>(random() % 3 == 0 ? random() % 5 : random() & 0x7F));
    for (std::size_t behind = random() % 12; behind > 0; --behind) bytes.push_back(static_cast<std::byte>(random()));
    if (random() % 8 == 0) bytes.resize(random() % bytes.size());
    const auto expected = reference_decode(bytes, 128);
    REQUIRE((decoded_with(bytes, [](StoreReader& in) { return in.take_wide_varint(); }) == expected));
    REQUIRE((decoded_with(bytes, [](StoreReader& in) -> Wide { return in.take_varint(); }) == reference_decode(bytes, 64)));
    REQUIRE((decoded_with(bytes, [](StoreReader& in) -> Wide { return in.take_large_varint(); }) == reference_decode(bytes, 64)));
    refused += !expected;
    wide += expected && expected->value >> 64 != 0;
  }
  CHECK(refused > 1'000);
  CHECK(wide > 1'000);
}
