#include "strategy/indicators/number_text.hpp"

#include <array>
#include <charconv>
#include <cmath>

namespace tally::indicators {
namespace {

// Fast path for numbers with at most 9 decimals and 15 digits in total, such as prices. No other text that short parses to the
// same double. Returns the end of the output, or null if the number does not qualify.
char* write_decimal(double size, char* to) {
  constexpr double parts = 1e9, size_max = 1e6;
  if (!(size < size_max)) return nullptr;
  const auto units = static_cast<std::uint64_t>(static_cast<std::int64_t>(size * parts * 2) + 1) / 2;  // rounds to nearest
  if (static_cast<double>(units) / parts != size) return nullptr;
  constexpr auto whole = static_cast<std::uint64_t>(parts);
  constexpr std::uint32_t decimals = 9, tenth = whole / 10;
  to = std::to_chars(to, to + decimals, units / whole).ptr;
  auto part = static_cast<std::uint32_t>(units % whole);
  if (part == 0) return to;
  *to++ = '.';
  for (; part != 0; part = part % tenth * 10) *to++ = static_cast<char>('0' + part / tenth);
  return to;
}

}  // namespace

void write_number(double number, std::string& text) {
  std::array<char, 32> buffer;  // the longest output has 24 characters
  char *const begin = buffer.data(), *const end = begin + buffer.size();
  const double size = std::fabs(number);
  const bool plain = number == 0 || (size >= 1e-4 && size < 1e16);
  char* const signed_from = begin + std::signbit(number);
  *begin = '-';
  if (char* const to = plain ? write_decimal(size, signed_from) : nullptr) return void(text.assign(begin, to));
  const auto written = plain ? std::to_chars(begin, end, number, std::chars_format::fixed) : std::to_chars(begin, end, number);
  text.assign(begin, written.ptr);
}

}  // namespace tally::indicators
