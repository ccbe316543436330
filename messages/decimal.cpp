#include "messages/decimal.hpp"

#include <algorithm>
#include <array>

#include "messages/fixed_divisor.hpp"

namespace tally::decimal_text {
namespace {

// Adds an example if the text is a number as people write it.
const char* why_no_decimal(std::string_view text) {
  if (text.ends_with('%')) return "is not a decimal number. Omit the percent sign. A rate is a fraction, such as 0.02 for 2%";
  if (text.find_first_of(",'_ $") != std::string_view::npos && text.find_first_of("0123456789") != std::string_view::npos)
    return "is not a decimal number. Write only digits and a decimal point, such as 1000.50";
  return "is not a decimal number";
}

}  // namespace

void overflow(const char* operation) { throw DecimalError(std::string("number out of range in ") + operation); }

Int128 parse(std::string_view text, int scale) {
  const std::string_view whole_text = text;
  const auto refuse = [&](const char* why) -> void {
    throw DecimalError("'" + std::string(whole_text.substr(0, 48)) + "' " + why);
  };
  bool negative = false;
  if (!text.empty() && (text.front() == '-' || text.front() == '+')) {
    negative = text.front() == '-';
    text.remove_prefix(1);
  }
  Int128 units = 0;
  int digits = 0;
  int decimals = -1;  // digits seen after the point; -1 before it
  for (char c : text) {
    if (c == '.') {
      if (decimals >= 0 || digits == 0) refuse(why_no_decimal(text));
      decimals = 0;
      continue;
    }
    if (c < '0' || c > '9') refuse(why_no_decimal(text));
    ++digits;
    if (decimals >= 0 && ++decimals > scale) {
      if (c != '0') refuse("has too many decimal places");
      continue;
    }
    // Accumulated negatively, because the most negative value has no positive twin.
    if (__builtin_mul_overflow(units, Int128{10}, &units) || __builtin_sub_overflow(units, Int128{c - '0'}, &units))
      refuse("is out of range");
  }
  if (digits == 0 || text.back() == '.') refuse("is not a decimal number");
  for (int i = std::clamp(decimals, 0, scale); i < scale; ++i)
    if (__builtin_mul_overflow(units, Int128{10}, &units)) refuse("is out of range");
  if (negative) return units;
  if (__builtin_sub_overflow(Int128{0}, units, &units)) refuse("is out of range");
  return units;
}

std::string format(Int128 value, int scale) {
  const bool negative = value < 0;
  unsigned __int128 rest = negative ? -static_cast<unsigned __int128>(value) : static_cast<unsigned __int128>(value);
  // Most numbers end in many zeros, which are not printed.
  constexpr ExactDivisor by_million(1'000'000);
  for (std::uint64_t millions = 0; scale >= 6 && by_million.of(rest, millions); scale -= 6) rest = millions;
  std::array<char, 48> text{};  // filled from its end
  char* const end = text.data() + text.size();
  char* first = end;
  // Eighteen digits at a time, because dividing 64 bits is much faster than dividing 128.
  constexpr std::uint64_t group = 1'000'000'000'000'000'000;
  for (; rest >> 64 != 0; rest /= group)
    for (auto [low, count] = std::pair(static_cast<std::uint64_t>(rest % group), 0); count < 18; ++count, low /= 10)
      *--first = static_cast<char>('0' + low % 10);
  for (auto low = static_cast<std::uint64_t>(rest); low != 0 || end - first <= scale; low /= 10)
    *--first = static_cast<char>('0' + low % 10);
  char* const point = end - scale;
  char* last = end;
  while (last != point && last[-1] == '0') --last;
  if (last != point) {
    std::copy(first, point, first - 1);
    --first;
    point[-1] = '.';
  }
  if (negative) *--first = '-';
  return {first, last};
}

}  // namespace tally::decimal_text
