// Parsing of timestamps, dates and times of day in the formats that common programs write.
#include "files/tables/written_time.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>

#include "messages/ids.hpp"

namespace tally {
namespace {

constexpr std::int64_t minute_ns = 60 * ns_per_s, hour_ns = 60 * minute_ns;
constexpr int last_written_year = 2261;  // a Time ends in April 2262, and readers compute the end of a day

std::optional<std::int64_t> day_number(std::int64_t year, std::int64_t month, std::int64_t day) {
  if (year < 100) year += year < 70 ? 2000 : 1900;
  if (year < 1678 || year > last_written_year || month < 1 || month > 12 || day < 1 || day > 31) return std::nullopt;
  const std::chrono::year_month_day date{std::chrono::year(static_cast<int>(year)),
                                         std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day))};
  if (!date.ok()) return std::nullopt;
  return std::chrono::sys_days(date).time_since_epoch().count();
}

std::optional<std::int64_t> time_of_day(std::int64_t hour, std::int64_t minute, std::int64_t second) {
  if (hour > 23 || minute > 59 || second > 59) return std::nullopt;
  return ((hour * 60 + minute) * 60 + second) * ns_per_s;
}

// A cursor that consumes a text from the front.
class TimeTextCursor {
 public:
  explicit TimeTextCursor(std::string_view text) : rest_(text) {}

  bool done() const { return rest_.empty(); }
  std::string_view rest() const { return rest_; }
  char peek() const { return rest_.empty() ? '\0' : rest_.front(); }
  bool consume(char c) {
    if (peek() != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  bool consume_one_of(std::string_view chars) {
    return !done() && std::ranges::find(chars, peek()) != chars.end() && consume(peek());
  }
  void skip(std::string_view chars) {
    while (consume_one_of(chars)) {
    }
  }
  std::string_view digits() {
    return consume_while([](char c) { return c >= '0' && c <= '9'; });
  }
  std::string_view letters() {
    return consume_while([](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c & 0x80) != 0; });
  }
  std::string_view consume_rest() { return std::exchange(rest_, {}); }

 private:
  template <class Predicate>
  std::string_view consume_while(Predicate matches) {
    const auto end = std::find_if_not(rest_.begin(), rest_.end(), matches);
    const std::string_view taken = rest_.substr(0, static_cast<std::size_t>(end - rest_.begin()));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view rest_;
};

std::int64_t parse_time_digits(std::string_view digits) {
  std::int64_t value = 0;
  for (const char c : digits.substr(0, 18)) value = value * 10 + (c - '0');
  return value;
}
std::int64_t parse_time_digits(std::string_view digits, std::size_t at, std::size_t size) {
  return parse_time_digits(digits.substr(at, size));
}

std::string lower(std::string_view word) {
  std::string text(word);
  for (char& c : text) c = static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c);
  return text;
}

// Returns the month (1 to 12) by the first letters of its name in the common export languages, or 0 if it is unknown.
int month_named(std::string_view word) {
  constexpr std::pair<std::string_view, int> names[] = {
      {"jan", 1},  {"ene", 1},  {"gen", 1},  {"feb", 2},  {"fev", 2},  {"fév", 2},  {"mar", 3},  {"mär", 3},
      {"mrz", 3},  {"maa", 3},  {"apr", 4},  {"abr", 4},  {"avr", 4},  {"may", 5},  {"mai", 5},  {"maj", 5},
      {"mag", 5},  {"juil", 7}, {"jun", 6},  {"jui", 6},  {"giu", 6},  {"jul", 7},  {"lug", 7},  {"aug", 8},
      {"ago", 8},  {"aoû", 8},  {"sep", 9},  {"set", 9},  {"oct", 10}, {"okt", 10}, {"ott", 10}, {"out", 10},
      {"nov", 11}, {"dec", 12}, {"dez", 12}, {"des", 12}, {"dic", 12}, {"déc", 12}};
  const std::string text = lower(word);
  for (const auto& [name, month] : names)
    if (text.starts_with(name)) return month;
  return 0;
}

// Parses a date of three numbers, with the year first or last.
bool read_numbered_date(std::string_view first, char separator, TimeTextCursor& text, DateOrder order, WrittenTime& time) {
  const std::string_view second = text.digits();
  if (first.size() == 4 && second.size() == 2 && separator == '-' && text.done()) {
    time.day = day_number(parse_time_digits(first), parse_time_digits(second), 1);
    return time.day.has_value();
  }
  if (second.empty() || second.size() > 2 || !text.consume(separator)) return false;
  const std::string_view third = text.digits();
  if (third.empty() || third.size() > 4) return false;
  if (first.size() == 4) {
    time.day = day_number(parse_time_digits(first), parse_time_digits(second), parse_time_digits(third));
    return time.day.has_value();
  }
  if (first.size() > 2 || third.size() == 1 || third.size() == 3) return false;
  const std::int64_t a = parse_time_digits(first), b = parse_time_digits(second), year = parse_time_digits(third);
  if (separator == '.' || a > 12)
    time.order = DateOrder::day_first;
  else if (b > 12)
    time.order = DateOrder::month_first;
  else if (a != b)
    time.doubtful = order == DateOrder::unknown;
  const bool month_first = (time.order == DateOrder::unknown ? order : time.order) == DateOrder::month_first;
  time.day = month_first ? day_number(year, a, b) : day_number(year, b, a);
  return time.day.has_value();
}

// Parses "31-Jan-2024", "31 January 2024" or "Jan 31, 2024", optionally preceded by a weekday.
bool read_named_date(TimeTextCursor& text, WrittenTime& time) {
  std::string_view day = text.digits();
  text.skip(" -./,");
  std::string_view word = text.letters();
  int month = month_named(word);
  if (month == 0 && day.empty()) {
    text.skip(" ,.");
    day = text.digits();
    text.skip(" -./");
    word = text.letters();
    month = month_named(word);
  }
  if (month == 0) return false;
  text.skip(" -./,");
  if (day.empty()) {
    day = text.digits();
    text.skip(" ,");
  }
  std::string_view year = text.digits();
  if (day.size() == 4 && year.empty() && text.done()) year = std::exchange(day, "1");
  if (day.empty() || day.size() > 2 || (year.size() != 4 && year.size() != 2)) return false;
  time.day = day_number(parse_time_digits(year), month, parse_time_digits(day));
  return time.day.has_value();
}

// Parses a time of day such as 1430, 143005 or 143005123. A leading zero may be missing.
std::optional<std::int64_t> compact_time(std::string_view digits) {
  std::string padded(digits);
  if (padded.size() % 2 == 1 && padded.size() < 7) padded.insert(0, "0");
  if (padded.size() == 4) return time_of_day(parse_time_digits(padded, 0, 2), parse_time_digits(padded, 2, 2), 0);
  if (padded.size() != 6 && padded.size() != 9) return std::nullopt;
  auto time = time_of_day(parse_time_digits(padded, 0, 2), parse_time_digits(padded, 2, 2), parse_time_digits(padded, 4, 2));
  if (time && padded.size() == 9) *time += parse_time_digits(padded, 6, 3) * ns_per_ms;
  return time;
}

std::int64_t fraction_ns(std::string_view digits) {
  std::int64_t value = parse_time_digits(digits.substr(0, 9));
  for (std::size_t i = digits.size(); i < 9; ++i) value *= 10;
  return value;
}

bool read_time_of_day(TimeTextCursor& text, WrittenTime& time) {
  const std::string_view first = text.digits();
  if (!text.consume(':')) {
    time.of_day = compact_time(first);
  } else {
    const std::string_view minute = text.digits();
    const std::string_view second = text.consume(':') ? text.digits() : "0";
    if (first.empty() || first.size() > 2 || minute.size() != 2 || second.empty() || second.size() > 2) return false;
    time.of_day = time_of_day(parse_time_digits(first), parse_time_digits(minute), parse_time_digits(second));
  }
  if (time.of_day && (text.peek() == '.' || text.peek() == ',')) {
    text.consume(text.peek());
    const std::string_view digits = text.digits();
    if (digits.empty()) return false;
    *time.of_day += fraction_ns(digits);
  }
  TimeTextCursor lookahead = text;
  lookahead.skip(" ");
  const std::string am_pm = lower(lookahead.letters().substr(0, 2));
  if (time.of_day && (am_pm == "am" || am_pm == "pm")) {
    const std::int64_t hour = *time.of_day / hour_ns;
    if (hour < 1 || hour > 12) return false;
    *time.of_day += ((hour == 12 ? -12 : 0) + (am_pm == "pm" ? 12 : 0)) * hour_ns;
    text = lookahead;
  }
  return time.of_day.has_value();
}

// Returns the UTC offset of an unambiguous zone abbreviation, in nanoseconds. CST, IST and BST are omitted because each has
// several meanings.
std::optional<std::int64_t> zone_abbreviation_offset(std::string_view word) {
  constexpr std::pair<std::string_view, int> hours[] = {
      {"z", 0},    {"utc", 0}, {"gmt", 0},  {"est", -5}, {"edt", -4}, {"cdt", -5}, {"mst", -7}, {"mdt", -6}, {"pst", -8},
      {"pdt", -7}, {"cet", 1}, {"cest", 2}, {"eet", 2},  {"eest", 3}, {"msk", 3},  {"jst", 9},  {"kst", 9},  {"hkt", 8}};
  const std::string name = lower(word);
  for (const auto& [abbreviation, east] : hours)
    if (name == abbreviation) return east * hour_ns;
  return std::nullopt;
}

bool read_zone(TimeTextCursor& text, WrittenTime& time) {
  text.skip(" ");
  if (text.done()) return true;
  if (text.peek() != '+' && text.peek() != '-') {
    TimeTextCursor word = text;
    const std::string_view name = word.letters();
    if (name.empty()) return false;
    if (word.peek() == '/' || word.peek() == '_' || !zone_abbreviation_offset(name)) {
      time.zone = text.consume_rest();
      return true;
    }
    time.east_ns = zone_abbreviation_offset(name);
    text = word;
    text.skip(" ");
  }
  if (text.peek() == '+' || text.peek() == '-') {
    const bool west = text.peek() == '-';
    text.consume(text.peek());
    const std::string_view digits = text.digits();
    const std::string_view minutes = text.consume(':')   ? text.digits()
                                     : digits.size() > 2 ? digits.substr(digits.size() - 2)
                                                         : "0";
    const std::int64_t hours = parse_time_digits(digits.size() > 2 ? digits.substr(0, digits.size() - 2) : digits);
    if (digits.empty() || digits.size() > 4 || hours > 15 || minutes.size() > 2 || parse_time_digits(minutes) > 59) return false;
    time.east_ns = (west ? -1 : 1) * (hours * hour_ns + parse_time_digits(minutes) * minute_ns);
  }
  text.skip(" ");
  return text.done() || text.peek() == '[';  // a zone name in brackets is redundant after the offset
}

std::optional<WrittenTime> written_time_from_unix_ns(std::int64_t ns) {
  const std::int64_t day = ns / ns_per_day - (ns % ns_per_day < 0 ? 1 : 0);
  constexpr std::chrono::sys_days last_day = std::chrono::year(last_written_year) / 12 / 31;
  if (day > last_day.time_since_epoch().count()) return std::nullopt;
  WrittenTime time;
  time.day = day;
  time.of_day = ns - day * ns_per_day;
  time.east_ns = 0;
  return time;
}

// Parses a Unix timestamp. A number with fewer than nine digits (before 1973) is not treated as one.
std::optional<WrittenTime> parse_unix_timestamp(std::string_view digits, std::string_view fraction) {
  if (digits.size() < 9 || digits.size() > 19 || (digits.size() == 19 && digits > "9223372036854775807")) return std::nullopt;
  std::int64_t value = 0;
  for (const char c : digits) value = value * 10 + (c - '0');
  // The digit count gives the unit. Read as seconds, the longer numbers would be thousands of years in the future.
  const std::int64_t unit = digits.size() <= 11 ? ns_per_s : digits.size() <= 14 ? ns_per_ms : digits.size() <= 17 ? 1'000 : 1;
  std::int64_t ns = 0;
  if (__builtin_mul_overflow(value, unit, &ns)) return std::nullopt;
  if (!fraction.empty() && __builtin_add_overflow(ns, fraction_ns(fraction) / (ns_per_s / unit), &ns)) return std::nullopt;
  return written_time_from_unix_ns(ns);
}

// Parses a bare number as a date, a date with a time, a time of day, or a Unix timestamp.
std::optional<WrittenTime> parse_numeric_time(std::string_view digits, std::string_view fraction) {
  const std::size_t size = digits.size();
  const bool starts_with_year = size >= 8 && (digits.starts_with("19") || digits.starts_with("20"));
  if (starts_with_year && (size == 8 || size == 12 || size == 14 || size == 17)) {
    WrittenTime time;
    time.day = day_number(parse_time_digits(digits, 0, 4), parse_time_digits(digits, 4, 2), parse_time_digits(digits, 6, 2));
    if (size > 8) time.of_day = compact_time(digits.substr(8));
    if (time.day && (size == 8 || time.of_day)) {
      if (time.of_day && !fraction.empty()) *time.of_day += fraction_ns(fraction);
      return time;
    }
  }
  if (size >= 3 && size <= 6 && fraction.empty())
    if (const auto of_day = compact_time(digits)) {
      WrittenTime time;
      time.of_day = of_day;
      return time;
    }
  return parse_unix_timestamp(digits, fraction);
}

// "10/14/2024 as of 10/10/2024" was posted on the first date and took effect on the second. Either date may reveal the day/month
// order.
std::optional<WrittenTime> as_of_time(std::string_view posted_text, std::string_view effective_text, DateOrder order) {
  const auto posted = written_time(posted_text, order);
  if (!posted || !posted->day) return std::nullopt;
  auto effective = written_time(effective_text, posted->order == DateOrder::unknown ? order : posted->order);
  if (effective && effective->order == DateOrder::unknown) effective->order = posted->order;
  return effective;
}

// Reads the rest of a serial number after its whole days. The result is at most one day.
std::optional<std::int64_t> read_day_fraction(TimeTextCursor& text) {
  if (text.done()) return 0;
  if (!text.consume_one_of(".,")) return std::nullopt;
  const std::string_view digits = text.digits();
  if (digits.empty() || !text.done()) return std::nullopt;
  const std::int64_t unit = digits.size() < 6 ? minute_ns : ns_per_s;
  return (fraction_ns(digits) * 86'400 + unit / 2) / unit * unit;
}

}  // namespace

std::optional<std::int64_t> iso_day_of(std::string_view text) {
  if (text.size() != 10 || text[4] != '-' || text[7] != '-') return std::nullopt;
  std::int64_t digits = 0;
  for (const std::size_t at : {0U, 1U, 2U, 3U, 5U, 6U, 8U, 9U}) {
    if (text[at] < '0' || text[at] > '9') return std::nullopt;
    digits = digits * 10 + (text[at] - '0');
  }
  return day_number(digits / 10'000, digits / 100 % 100, digits % 100);
}

std::optional<WrittenTime> serial_date(std::string_view input) {
  constexpr std::int64_t first = 10'000, last = 73'050, serial_of_1970 = 25'569;
  TimeTextCursor text(input);
  const std::int64_t days = parse_time_digits(text.digits());
  const auto fraction = read_day_fraction(text);
  if (!fraction || days < first || days > last) return std::nullopt;
  WrittenTime time;
  time.day = days - serial_of_1970 + *fraction / ns_per_day;
  if (*fraction > 0) time.of_day = *fraction % ns_per_day;
  return time;
}

std::optional<WrittenTime> serial_time_of_day(std::string_view input) {
  TimeTextCursor text(input);
  if (text.digits() != "0") return std::nullopt;
  WrittenTime time;
  time.of_day = read_day_fraction(text);
  return time.of_day ? std::optional(time) : std::nullopt;
}

std::optional<WrittenTime> written_time(std::string_view input, DateOrder order) {
  constexpr std::string_view as_of = " as of ";
  if (input.size() < 64 && std::ranges::any_of(input, [](char c) { return c == 'f' || c == 'F'; }))
    if (const std::size_t at = lower(input).find(as_of); at != std::string::npos)
      return as_of_time(input.substr(0, at), input.substr(at + as_of.size()), order);
  TimeTextCursor text(input);
  text.skip(" ");
  const TimeTextCursor beginning = text;
  const std::string_view first = text.digits();
  if (!first.empty()) {
    if (text.done()) return parse_numeric_time(first, {});
    if (text.peek() == '.') {
      TimeTextCursor lookahead = text;
      lookahead.consume('.');
      const std::string_view fraction = lookahead.digits();
      if (lookahead.done() && !fraction.empty()) return parse_numeric_time(first, fraction);
    }
  }
  WrittenTime time;
  const char separator = text.peek();
  if (separator == ':') {
    text = beginning;
    if (!read_time_of_day(text, time) || !read_zone(text, time)) return std::nullopt;
    return time;
  }
  if (first.size() == 8) {
    time.day = day_number(parse_time_digits(first, 0, 4), parse_time_digits(first, 4, 2), parse_time_digits(first, 6, 2));
    if (!time.day) return std::nullopt;
  } else {
    TimeTextCursor lookahead = text;
    if (!first.empty() && lookahead.consume_one_of("-/.") && lookahead.peek() >= '0' && lookahead.peek() <= '9') {
      text = lookahead;
      if (!read_numbered_date(first, separator, text, order, time)) return std::nullopt;
    } else {
      text = beginning;
      if (!read_named_date(text, time)) return std::nullopt;
    }
  }
  text.skip(" ");
  if (text.done()) return time;
  text.consume_one_of("T,;_-");
  text.skip(" ");
  if (!read_time_of_day(text, time) || !read_zone(text, time)) return std::nullopt;
  return time;
}

}  // namespace tally
