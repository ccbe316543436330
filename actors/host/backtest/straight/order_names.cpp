#include "actors/host/backtest/straight/order_names.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <charconv>

namespace tally::backtest::straight {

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

  constexpr char alphabet[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  constexpr std::size_t half = 12;  // characters, of five bits each
  const std::uint64_t front = hash.high64, back = hash.high64 << 60 | hash.low64 >> 4;
  std::array<char, sizeof(ClientOrderId)> text{'T'};
#pragma GCC unroll 12
  for (std::size_t i = 0; i < half; ++i) {
    text[1 + i] = alphabet[front >> (59 - 5 * i) & 31];
    text[1 + half + i] = alphabet[back >> (59 - 5 * i) & 31];
  }
  return ClientOrderId::at_front({text.data(), 1 + 2 * half});
}

ExecutionId execution_of(const ClientOrderId& order, char which) {
  std::array<char, sizeof(ExecutionId)> text{};
  const std::string_view id = order.text();  // with zeros behind it
  std::memcpy(text.data(), id.data(), ClientOrderId::length_max);
  text[id.size()] = '-';
  text[id.size() + 1] = which;
  return ExecutionId::at_front({text.data(), id.size() + 2});
}

}  // namespace tally::backtest::straight
