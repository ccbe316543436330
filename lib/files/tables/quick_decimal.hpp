// Fast path for parsing plain decimals of up to eighteen digits. It covers nearly all numeric cells, and is several times faster
// than the general parser.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>

#include "messages/written.hpp"

namespace tally {

inline constexpr auto powers_of_ten = [] {
  std::array<std::int64_t, 19> powers{1};
  for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
  return powers;
}();

inline constexpr std::uint64_t each_byte = 0x0101'0101'0101'0101;

// Loads one to eight characters into a 64-bit word, padded with leading zeros. Each digit becomes its value, and any other
// character becomes a byte above nine.
[[gnu::always_inline]] inline std::uint64_t digit_values(const char* text, std::size_t size) {
  static_assert(std::endian::native == std::endian::little);
  const auto load = [](const char* from, auto bytes) {
    std::memcpy(&bytes, from, sizeof bytes);
    return std::uint64_t{bytes};
  };
  const std::uint64_t word = size >= 4   ? load(text, std::uint32_t{}) | load(text + size - 4, std::uint32_t{}) << 8 * (size - 4)
                             : size >= 2 ? load(text, std::uint16_t{}) | load(text + size - 2, std::uint16_t{}) << 8 * (size - 2)
                                         : load(text, std::uint8_t{});
  return (word ^ each_byte * '0') << 8 * (8 - size);
}

// Converts the result of digit_values() to an integer, by combining neighbouring digits, then pairs, then groups of four.
[[gnu::always_inline]] constexpr std::int64_t number_of_digits(std::uint64_t digits) {
  digits = (digits * 10 + (digits >> 8)) & 0x00FF'00FF'00FF'00FF;
  digits = (digits * 100 + (digits >> 16)) & 0x0000'FFFF'0000'FFFF;
  return static_cast<std::int64_t>((digits * 10'000 + (digits >> 32)) & 0xFFFF'FFFF);
}

// Returns false if the text is not a plain decimal. It may still be a number in another format.
template <class D>
[[gnu::always_inline]] inline bool quick_decimal(std::string_view text, Written<D>& number, char decimal = '.') {
  const bool negative = text.starts_with('-');
  if (negative) text.remove_prefix(1);
  if (text.empty() || text.size() > 18) return false;
  std::int64_t value = 0;
  int decimals = 0;
  const auto read_word = [&](std::size_t at, std::size_t size) __attribute__((always_inline)) {
    std::uint64_t digits = digit_values(text.data() + at, size);
    const std::uint64_t non_digits = ((digits + each_byte * 0x76) | digits) & each_byte * 0x80;
    if (non_digits != 0) {  // must be the only decimal point, between two digits
      const std::size_t point = at + size - 8 + static_cast<std::size_t>(std::countr_zero(non_digits)) / 8;
      if (decimals != 0 || (non_digits & (non_digits - 1)) != 0 || text[point] != decimal || point == 0 ||
          point + 1 == text.size())
        return false;
      decimals = static_cast<int>(text.size() - point - 1);
      digits = (digits & -(non_digits << 1)) | (digits & ((non_digits >> 7) - 1)) << 8;
    }
    value = (at == 0 ? 0 : value * powers_of_ten[non_digits != 0 ? size - 1 : size]) + number_of_digits(digits);
    return true;
  };
  if (!read_word(0, std::min<std::size_t>(8, text.size()))) return false;
  for (std::size_t at = 8; at < text.size(); at += 8)
    if (!read_word(at, std::min<std::size_t>(8, text.size() - at))) return false;
  if (decimals > D::scale) return false;
  typename D::rep units{};
  if (__builtin_mul_overflow(value, powers_of_ten[static_cast<std::size_t>(D::scale - decimals)], &units)) return false;
  number.value = D::from_units(negative ? -units : units);
  number.decimals = decimals;
  return true;
}

// Reads the cells of one column as quick_decimal() does. It is faster for a short cell with as many decimals as the previous one.
class DecimalColumn {
 public:
  template <class D>
  [[gnu::always_inline]] bool read(std::string_view text, D& number, char decimal) {
    static_assert(D::scale == 9);
    if (text.size() >= size_min_ && text.size() <= 8) {
      const std::uint64_t digits = digit_values(text.data(), text.size()) ^ point_;
      if ((((digits + limits_) | digits) & each_byte * 0x80) == 0) {
        // The addition shifts the integer digits by one byte, over the decimal point.
        number = D::from_units(number_of_digits(digits + (digits & before_point_) * 0xFF) * unit_);
        return true;
      }
    }
    return read_slow_path(text, number, decimal);
  }

 private:
  template <class D>
  [[gnu::noinline]] bool read_slow_path(std::string_view text, D& number, char decimal) {
    Written<D> written;
    if (!quick_decimal(text, written, decimal)) return false;
    number = written.value;
    if (text.size() <= 8) cache_format(static_cast<std::size_t>(written.decimals), decimal);
    return true;
  }

  void cache_format(std::size_t decimals, char decimal) {
    const std::uint64_t point_byte = decimals == 0 ? 0 : std::uint64_t{1} << 8 * (7 - decimals);
    size_min_ = decimals == 0 ? 1 : decimals + 2;
    point_ = point_byte * static_cast<unsigned char>(decimal ^ '0');
    limits_ = each_byte * 0x76 + point_byte * 9;
    before_point_ = decimals == 0 ? 0 : point_byte - 1;
    unit_ = powers_of_ten[9 - decimals];
  }

  std::size_t size_min_ = SIZE_MAX;
  std::uint64_t point_ = 0;         // turns the expected decimal point into a zero
  std::uint64_t limits_ = 0;        // sets the top bit of a byte above nine, or above zero at the point
  std::uint64_t before_point_ = 0;  // mask of the integer digits
  std::int64_t unit_ = 0;           // value of the last digit, in units of 1e-9
};

}  // namespace tally
