// Formats a double as the shortest text that parses back to the same value.
#include "strategy/indicators/number_text.hpp"

#include <array>
#include <charconv>
#include <cmath>

namespace tally::indicators {
namespace {

// Fast path for numbers with at most 9 decimals and 15 digits in total, such as prices. No other text that short parses to the
// same double. Returns the end of the output, or null if the number does not qualify.
char* write_decimal(double magnitude, char* to) {
  constexpr double scale = 1e9, magnitude_max = 1e6;
  if (!(magnitude < magnitude_max)) return nullptr;
  const auto units = static_cast<std::uint64_t>(static_cast<std::int64_t>(magnitude * scale * 2) + 1) / 2;  // rounds to nearest
  if (static_cast<double>(units) / scale != magnitude) return nullptr;
  constexpr auto whole = static_cast<std::uint64_t>(scale);
  constexpr std::uint32_t decimals = 9, tenth = whole / 10;
  to = std::to_chars(to, to + decimals, units / whole).ptr;
  auto fraction = static_cast<std::uint32_t>(units % whole);
  if (fraction == 0) return to;
  *to++ = '.';
  for (; fraction != 0; fraction = fraction % tenth * 10) *to++ = static_cast<char>('0' + fraction / tenth);
  return to;
}

}  // namespace

void write_number(double number, std::string& text) {
  std::array<char, 32> buffer;  // the longest output has 24 characters
  char *const begin = buffer.data(), *const end = begin + buffer.size();
  const double magnitude = std::fabs(number);
  const bool plain = number == 0 || (magnitude >= 1e-4 && magnitude < 1e16);
  char* const digits_begin = begin + std::signbit(number);
  *begin = '-';
  if (char* const to = plain ? write_decimal(magnitude, digits_begin) : nullptr) return void(text.assign(begin, to));
  const auto written = plain ? std::to_chars(begin, end, number, std::chars_format::fixed) : std::to_chars(begin, end, number);
  text.assign(begin, written.ptr);
}

}  // namespace tally::indicators
