// 64 bits of FNV-1a as 16 hex digits: names contents, keeps no secrets.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace tally::strategy {

class TextHash {
 public:
  TextHash& add(std::string_view text) {
    for (const char c : text) hash_ = (hash_ ^ static_cast<unsigned char>(c)) * 0x100000001B3ull;
    return *this;
  }
  std::array<char, 16> hex() const {
    std::array<char, 16> hex;
    for (std::size_t i = 0; i < hex.size(); ++i) hex[i] = "0123456789abcdef"[hash_ >> (60 - 4 * i) & 15];
    return hex;
  }

 private:
  std::uint64_t hash_ = 0xCBF29CE484222325ull;
};

inline std::string hash_text(std::string_view text) {
  const auto hex = TextHash().add(text).hex();
  return {hex.begin(), hex.end()};
}

}  // namespace tally::strategy
