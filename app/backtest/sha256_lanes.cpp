#include "app/backtest/sha256_lanes.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>

#ifdef __x86_64__
#include <cpuid.h>
#endif

namespace tally::backtest {
namespace {

constexpr std::size_t sha_block_bytes = 64;
using ShaWords = std::uint32_t __attribute__((vector_size(4 * sha256_lanes)));
using ShaBlocks = std::array<const char*, sha256_lanes>;

// The first 32 bits of the fractions of the primes' roots (FIPS 180-4).
std::vector<std::uint32_t> prime_root_bits(std::size_t count, double degree) {
  std::vector<std::uint32_t> primes, bits;
  for (std::uint32_t number = 2; bits.size() < count; ++number) {
    if (std::ranges::any_of(primes, [&](std::uint32_t prime) { return number % prime == 0; })) continue;
    primes.push_back(number);
    bits.push_back(static_cast<std::uint32_t>(std::fmod(std::pow(number, 1 / degree), 1) * 0x1p32));
  }
  return bits;
}

[[gnu::always_inline]] inline void compress_lanes(ShaWords (&state)[8], const ShaBlocks& blocks) {
  static const std::vector<std::uint32_t> constants = prime_root_bits(64, 3);
  std::uint32_t words[16][sha256_lanes];
  for (std::size_t lane = 0; lane < sha256_lanes; ++lane) {
    __builtin_prefetch(blocks[lane] + 2 * sha_block_bytes);
#pragma GCC unroll 16
    for (std::size_t i = 0; i < 16; ++i) std::memcpy(&words[i][lane], blocks[lane] + 4 * i, 4);
  }
  ShaWords w[64];
  for (std::size_t i = 0; i < 16; ++i) {
    ShaWords x;
    std::memcpy(&x, words[i], sizeof x);
    w[i] = ((x << 8 | x >> 24) & 0x00FF'00FFU) | ((x >> 8 | x << 24) & 0xFF00'FF00U);  // big-endian
  }
  for (std::size_t i = 16; i < 64; ++i) {
    const ShaWords x = w[i - 15], y = w[i - 2];
    w[i] = w[i - 16] + ((x >> 7 | x << 25) ^ (x >> 18 | x << 14) ^ x >> 3) + w[i - 7] +
           ((y >> 17 | y << 15) ^ (y >> 19 | y << 13) ^ y >> 10);
  }
  ShaWords a = state[0], b = state[1], c = state[2], d = state[3], e = state[4], f = state[5], g = state[6], h = state[7];
  for (std::size_t i = 0; i < 64; ++i) {
    const ShaWords t1 =
        h + ((e >> 6 | e << 26) ^ (e >> 11 | e << 21) ^ (e >> 25 | e << 7)) + (g ^ (e & (f ^ g))) + constants[i] + w[i];
    const ShaWords t2 = ((a >> 2 | a << 30) ^ (a >> 13 | a << 19) ^ (a >> 22 | a << 10)) + ((a & b) | (c & (a | b)));
    h = g, g = f, f = e, e = d + t1, d = c, c = b, b = a, a = t1 + t2;
  }
  state[0] += a, state[1] += b, state[2] += c, state[3] += d, state[4] += e, state[5] += f, state[6] += g, state[7] += h;
}

#ifdef __x86_64__
__attribute__((target("avx512f"))) void compress_wide_lanes(ShaWords (&state)[8], const ShaBlocks& blocks) {
  compress_lanes(state, blocks);
}

bool wide_lanes_are_faster() {
  unsigned features = 0, unused = 0;
  static const bool has_sha = __get_cpuid_count(7, 0, &unused, &features, &unused, &unused) != 0 && (features & bit_SHA) != 0;
  return !has_sha && __builtin_cpu_supports("avx512f");
}
#else
void compress_wide_lanes(ShaWords (&state)[8], const ShaBlocks& blocks) { compress_lanes(state, blocks); }
bool wide_lanes_are_faster() { return false; }
#endif

// The text after its whole blocks, the padding and the length.
std::string sha_tail_of(std::string_view text) {
  std::string tail = std::string(text.substr(text.size() - text.size() % sha_block_bytes)) + '\x80';
  while ((tail.size() + 8) % sha_block_bytes != 0) tail += '\0';
  for (int shift = 56; shift >= 0; shift -= 8) tail += static_cast<char>(text.size() * 8 >> shift);
  return tail;
}

}  // namespace

std::vector<Digest> sha256_in_lanes(std::span<const std::string_view> texts) {
  static const std::vector<std::uint32_t> initial = prime_root_bits(8, 2);
  static constexpr std::array<char, sha_block_bytes> idle{};
  alignas(sizeof(ShaWords)) ShaWords state[8]{};
  for (std::size_t i = 0; i < 8; ++i) state[i] += initial[i];
  std::array<std::string, sha256_lanes> tails;
  std::array<std::size_t, sha256_lanes> tail_at{}, end{};
  for (std::size_t lane = 0; lane < texts.size(); ++lane) {
    tails.at(lane) = sha_tail_of(texts[lane]);
    tail_at[lane] = texts[lane].size() - texts[lane].size() % sha_block_bytes;
    end[lane] = tail_at[lane] + tails[lane].size();
  }
  std::vector<Digest> digests(texts.size());
  for (std::size_t at = 0, longest = std::ranges::max(end); at < longest; at += sha_block_bytes) {
    ShaBlocks blocks;
    for (std::size_t lane = 0; lane < sha256_lanes; ++lane)
      blocks[lane] = at < tail_at[lane] ? &texts[lane][at] : at < end[lane] ? &tails[lane][at - tail_at[lane]] : idle.data();
    if (wide_lanes_are_faster())
      compress_wide_lanes(state, blocks);
    else
      compress_lanes(state, blocks);
    for (std::size_t lane = 0; lane < texts.size(); ++lane)
      if (at + sha_block_bytes == end[lane])
        for (std::size_t i = 0; i < sizeof(Digest); ++i)
          digests[lane][i] = static_cast<std::byte>(state[i / 4][lane] >> (24 - i % 4 * 8));
  }
  return digests;
}

std::vector<Digest> sha256_of_each(std::span<const std::string_view> texts) {
  constexpr std::size_t busy_lanes_min = 6;
  std::size_t total = 0, longest = 0;
  for (const std::string_view text : texts) {
    total += text.size();
    longest = std::max(longest, text.size());
  }
  if (total > busy_lanes_min * longest && wide_lanes_are_faster()) return sha256_in_lanes(texts);
  std::vector<Digest> digests;
  for (const std::string_view text : texts) digests.push_back(sha256(std::as_bytes(std::span(text))));
  return digests;
}

}  // namespace tally::backtest
