#include "strategy/indicators/number_text.hpp"

#include <array>
#include <charconv>
#include <cmath>

namespace tally::indicators {
namespace {

// What has nine decimals at most and 15 digits in all, as prices and many means of them do: no other text of so few digits reads
// back as the same double. Null: it is none of these.
char* write_decimal(double size, char* to) {
  constexpr double parts = 1e9, size_max = 1e6;
  if (!(size < size_max)) return nullptr;
  const auto units = static_cast<std::uint64_t>(static_cast<std::int64_t>(size * parts * 2) + 1) / 2;  // the nearest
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
  std::array<char, 32> buffer;  // for 24 characters at most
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
