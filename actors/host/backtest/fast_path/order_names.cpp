// Fast generation of client order ids for backtests. An id is 'T' and 24 base32 characters: the top 120 bits of a hash of the
// account, the product, the batch number and the attempt number.
#include "actors/host/backtest/fast_path/order_names.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <charconv>

namespace tally::backtest::fast_path {
namespace {

// Encodes the low 40 bits as eight base32 characters (A-Z, 2-7), with the most significant character first in memory.
constexpr std::uint64_t base32_of(std::uint64_t bits) {
  constexpr std::uint64_t every_byte = 0x0101'0101'0101'0101;
  bits = (bits >> 20 & 0xF'FFFF) | (bits & 0xF'FFFF) << 32;
  bits = (bits & 0x000F'FC00'000F'FC00) >> 10 | (bits & 0x0000'03FF'0000'03FF) << 16;
  bits = (bits & 0x03E0'03E0'03E0'03E0) >> 5 | (bits & 0x001F'001F'001F'001F) << 8;
  const std::uint64_t digits = (bits + (128 - 26) * every_byte) >> 7 & every_byte;
  return bits + 'A' * every_byte - digits * ('A' + 26 - '2');
}

}  // namespace

OrderNames::OrderNames(AccountId account, ProductId product) {
  text_.append(account.text()).append("\n").append(product.text()).append("#");
  number_ = text_.size();
  text_.resize(number_ + 32);
}

ClientOrderId OrderNames::of(std::uint64_t batch) {
  char* end = std::to_chars(text_.data() + number_, text_.data() + text_.size(), batch).ptr;
  *end++ = '\n';
  *end++ = '1';
  const XXH128_hash_t hash = XXH3_128bits(text_.data(), static_cast<std::size_t>(end - text_.data()));

  const auto eight_characters = [&](int from_bit) {
    return base32_of(static_cast<std::uint64_t>((static_cast<unsigned __int128>(hash.high64) << 64 | hash.low64) >> from_bit));
  };
  const std::uint64_t first = eight_characters(88), second = eight_characters(48), third = eight_characters(8);
  const std::array<std::uint64_t, 4> text{'T' | first << 8, first >> 56 | second << 8, second >> 56 | third << 8, third >> 56};
  return ClientOrderId::at_front({reinterpret_cast<const char*>(text.data()), 25});
}

ExecutionId execution_of(const ClientOrderId& order, char which) {
  std::array<char, sizeof(ExecutionId)> text{};
  const std::string_view id = order.text();  // zero-padded to length_max
  std::memcpy(text.data(), id.data(), ClientOrderId::length_max);
  text[id.size()] = '-';
  text[id.size() + 1] = which;
  return ExecutionId::at_front({text.data(), id.size() + 2});
}

}  // namespace tally::backtest::fast_path
