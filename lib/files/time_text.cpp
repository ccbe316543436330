#include "files/time_text.hpp"

#include <chrono>
#include <cstdio>
#include <stdexcept>

namespace tally {
namespace {

// "2024-01-02T03:04:05". Every year of a Time has four digits.
std::string whole_seconds_text(Time time) {
  using namespace std::chrono;
  const sys_seconds at = floor<seconds>(sys_time<nanoseconds>(nanoseconds(time.ns)));
  const sys_days day = floor<days>(at);
  const year_month_day date(day);
  const auto second = static_cast<unsigned>((at - day).count()), year = static_cast<unsigned>(static_cast<int>(date.year()));
  std::string text;
  text.reserve(30);
  text = "0000-00-00T00:00:00";
  for (const auto& [place, value] : {std::pair{0, year / 100}, {2, year % 100}, {5, static_cast<unsigned>(date.month())},
                                    {8, static_cast<unsigned>(date.day())}, {11, second / 3'600}, {14, second / 60 % 60},
                                    {17, second % 60}}) {
    text[place] = static_cast<char>('0' + value / 10);
    text[place + 1] = static_cast<char>('0' + value % 10);
  }
  return text;
}

std::int64_t below_second(Time time) { return ((time.ns % ns_per_s) + ns_per_s) % ns_per_s; }

[[noreturn]] void refuse(std::string_view iso) {
  throw TimeError("'" + std::string(iso.substr(0, 48)) +
                  "' is not a valid UTC time. Expected a time such as 2024-03-31T14:30:00Z");
}

}  // namespace

std::string iso_date(Time time) { return whole_seconds_text(time).substr(0, 10); }

std::string iso_time(Time time) {
  const std::int64_t below = below_second(time) / ns_per_ms;
  std::string text = whole_seconds_text(time);
  if (below != 0) {
    char fraction[8];
    std::snprintf(fraction, sizeof fraction, ".%03d", static_cast<int>(below));
    text += fraction;
  }
  return std::move(text) + 'Z';
}

std::string exact_iso_time(Time time) {
  std::string text = whole_seconds_text(time);
  if (const std::int64_t below = below_second(time); below != 0) {
    char fraction[16];
    const int size = std::snprintf(fraction, sizeof fraction, ".%09lld", static_cast<long long>(below));
    const int digits = below % 1'000'000 == 0 ? 3 : below % 1'000 == 0 ? 6 : 9;
    text.append(fraction, static_cast<std::size_t>(size - 9 + digits));
  }
  return std::move(text) + 'Z';
}

Time time_of_iso(std::string_view iso) {
  const auto number = [&](std::size_t at, std::size_t size) {
    std::int64_t value = 0;
    for (const char c : iso.substr(at, size)) {
      if (c < '0' || c > '9') refuse(iso);
      value = value * 10 + (c - '0');
    }
    return value;
  };
  if (iso.size() < 20 || iso.back() != 'Z' || iso[4] != '-' || iso[7] != '-' || iso[10] != 'T' || iso[13] != ':' ||
      iso[16] != ':')
    refuse(iso);
  const std::int64_t year = number(0, 4);
  const std::chrono::year_month_day date{std::chrono::year(static_cast<int>(year)),
                                         std::chrono::month(static_cast<unsigned>(number(5, 2))),
                                         std::chrono::day(static_cast<unsigned>(number(8, 2)))};
  const std::int64_t hour = number(11, 2), minute = number(14, 2), second = number(17, 2);
  if (!date.ok() || year < 1678 || year > 2261 || hour > 23 || minute > 59 || second > 59) refuse(iso);
  std::int64_t fraction = 0;
  if (iso.size() > 20) {
    const std::size_t digits = iso.size() - 21;
    if (iso[19] != '.' || digits < 1 || digits > 9) refuse(iso);
    fraction = number(20, digits);
    for (std::size_t i = digits; i < 9; ++i) fraction *= 10;
  }
  const std::int64_t days = std::chrono::sys_days(date).time_since_epoch().count();
  return {days * ns_per_day + ((hour * 60 + minute) * 60 + second) * ns_per_s + fraction};
}

}  // namespace tally
