#include "venues/fix/fix_values.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdio>

namespace tally {
namespace {

int read_digits(std::string_view text, std::size_t from, std::size_t count) {
  int number = -1;
  if (text.size() < from + count) throw NameError("'" + std::string(text) + "' is not a valid FIX timestamp");
  const char* begin = text.data() + from;
  const auto [end, error] = std::from_chars(begin, begin + count, number);
  if (error != std::errc() || end != begin + count || number < 0)
    throw NameError("'" + std::string(text) + "' is not a valid FIX timestamp");
  return number;
}

std::uint64_t hash_of(std::string_view text) {  // FNV-1a
  std::uint64_t hash = 14695981039346656037ull;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211ull;
  return hash;
}

}  // namespace

Time read_fix_time(std::string_view text) {
  using namespace std::chrono;
  const year_month_day day{year(read_digits(text, 0, 4)), month(static_cast<unsigned>(read_digits(text, 4, 2))),
                           std::chrono::day(static_cast<unsigned>(read_digits(text, 6, 2)))};
  if (!day.ok()) throw NameError("'" + std::string(text) + "' is not a valid FIX timestamp");
  const std::int64_t seconds = sys_days(day).time_since_epoch().count() * std::int64_t{86'400} + read_digits(text, 9, 2) * 3'600 +
                               read_digits(text, 12, 2) * 60 + read_digits(text, 15, 2);
  std::int64_t fraction = 0;
  for (std::size_t i = 18; i < 27; ++i) fraction = fraction * 10 + (i < text.size() ? read_digits(text, i, 1) : 0);
  return {seconds * ns_per_s + fraction};
}

std::string fix_time(Time at) {
  using namespace std::chrono;
  const sys_days days = floor<std::chrono::days>(sys_time<nanoseconds>(nanoseconds(at.ns)));
  const year_month_day day(days);
  const std::int64_t ms = (at.ns - days.time_since_epoch().count() * ns_per_day) / ns_per_ms;
  char text[40];
  std::snprintf(text, sizeof text, "%04d%02u%02u-%02d:%02d:%02d.%03d", static_cast<int>(day.year()),
                static_cast<unsigned>(day.month()), static_cast<unsigned>(day.day()), static_cast<int>(ms / 3'600'000),
                static_cast<int>(ms / 60'000 % 60), static_cast<int>(ms / 1'000 % 60), static_cast<int>(ms % 1'000));
  return text;
}

template <class Id>
Id fix_id(const std::string& text) {
  const bool printable = std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
  if (printable && text.size() <= Id::length_max) return Id(text);
  char hash[20];
  std::snprintf(hash, sizeof hash, "~%016llx", static_cast<unsigned long long>(hash_of(text)));
  std::string begin = text.substr(0, Id::length_max - 17);
  std::ranges::replace_if(
      begin, [](char c) { return c <= ' ' || c > '~'; }, '_');
  return Id(begin + hash);
}
template ExecutionId fix_id<ExecutionId>(const std::string&);
template VenueOrderId fix_id<VenueOrderId>(const std::string&);

FixField read_fix_field(std::string_view text) {
  const std::size_t equals = text.find('=');
  int tag = 0;
  const char* end = text.data() + std::min(equals, text.size());
  const auto read = std::from_chars(text.data(), end, tag);
  if (equals == std::string_view::npos || read.ec != std::errc() || read.ptr != end || tag <= 0 || equals + 1 == text.size())
    throw NameError("'" + std::string(text) + "' is not in the form TAG=VALUE");
  return {tag, std::string(text.substr(equals + 1))};
}

}  // namespace tally
