// Parses formatted numbers in table cells: thousands separators, decimal commas, currency signs, exponents and suffixes such as
// K.
#include "files/tables/number_text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "files/tables/row_cells.hpp"

namespace tally {
namespace {

constexpr int decimals_max = 18;  // further decimals after applying an exponent are floating-point noise

bool is_digit(char c) { return c >= '0' && c <= '9'; }

bool consume_number_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}
template <std::size_t N>
bool consume_any_prefix(std::string_view& text, const std::array<std::string_view, N>& prefixes) {
  return std::any_of(prefixes.begin(), prefixes.end(), [&](std::string_view one) { return consume_number_prefix(text, one); });
}

constexpr std::array<std::string_view, 4> currency_signs = {"$", "\xE2\x82\xAC", "\xC2\xA3", "\xC2\xA5"};  // euro, pound, yen
constexpr std::array<std::string_view, 3> minus_signs = {"-", "\xE2\x88\x92", "\xE2\x80\x93"};
constexpr std::array<std::string_view, 6> digit_group_separators = {
    " ", "'", "\xC2\xA0", "\xE2\x80\xAF", "\xE2\x80\x89", "\xE2\x80\x99"};

// Digits, and how many of them are decimals.
struct Digits {
  std::string all;
  int decimals = 0;

  void move_point(int places) {  // to the right
    decimals -= places;
    for (; decimals < 0; ++decimals) all += '0';
    if (decimals > decimals_max) {
      const int cut = decimals - decimals_max;
      all.resize(all.size() > static_cast<std::size_t>(cut) ? all.size() - static_cast<std::size_t>(cut) : 0);
      decimals = decimals_max;
    }
  }
  std::string text() const {
    std::string text = all;
    if (const auto min_length = static_cast<std::size_t>(decimals) + 1; text.size() < min_length)
      text.insert(0, min_length - text.size(), '0');
    if (decimals > 0) text.insert(text.size() - static_cast<std::size_t>(decimals), ".");
    return text;
  }
};

// Reads digits with optional thousands separators. Every group after the first has three digits. Indian notation is accepted too,
// in which the middle groups have two.
bool read_digits(std::string_view& text, char decimal, Digits& digits) {
  const std::array<std::string_view, 1> thousands_separator = {decimal == ',' ? "." : ","};
  std::size_t group_length = 0;  // digits since the last separator
  bool grouped = false, has_point = false;
  while (!text.empty()) {
    if (is_digit(text.front())) {
      digits.all += text.front();
      digits.decimals += has_point ? 1 : 0;
      ++group_length;
      text.remove_prefix(1);
      continue;
    }
    if (text.front() == decimal && !has_point) {
      if (grouped && group_length != 3) return false;
      has_point = true;
      text.remove_prefix(1);
      continue;
    }
    std::string_view rest = text;
    if (has_point || group_length == 0 ||
        !(consume_any_prefix(rest, digit_group_separators) || consume_any_prefix(rest, thousands_separator)))
      break;
    if (rest.size() < 2 || !is_digit(rest[0]) || !is_digit(rest[1])) break;
    if (grouped && group_length != 3 && group_length != 2) return false;
    if (!grouped && group_length > 3) return false;
    grouped = true;
    group_length = 0;
    text = rest;
  }
  return !digits.all.empty() && (!grouped || has_point || group_length == 3);
}

// An exponent is accepted only if it is signed or follows decimals, as programs print it. A text like 1e3 is usually not a
// number.
void read_exponent(std::string_view& text, Digits& digits) {
  if (text.size() < 2 || (text.front() != 'e' && text.front() != 'E')) return;
  std::string_view rest = text.substr(1);
  const bool is_signed = rest.front() == '+' || rest.front() == '-';
  if (!is_signed && digits.decimals == 0) return;
  if (rest.front() == '+') rest.remove_prefix(1);
  int exponent = 0;
  const auto [end, code] = std::from_chars(rest.data(), rest.data() + rest.size(), exponent);
  if (code != std::errc() || exponent < -60 || exponent > 30) return;
  digits.move_point(exponent);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
}

int magnitude_suffix_exponent(std::string_view unit) {
  constexpr std::pair<std::string_view, int> words[] = {{"K", 3},  {"k", 3},   {"M", 6},   {"m", 6},  {"B", 9}, {"b", 9},
                                                        {"T", 12}, {"Mio", 6}, {"Mrd", 9}, {"bn", 9}, {"mn", 6}};
  for (const auto& [word, zeros] : words)
    if (unit == word) return zeros;
  return 0;
}

}  // namespace

std::optional<NumberText> number_text(std::string_view cell, char decimal) {
  std::string_view text = trimmed(cell);
  bool negative = text.size() > 2 && text.front() == '(' && text.back() == ')';
  if (negative) text = text.substr(1, text.size() - 2);
  for (bool more = true; more;) {
    text = trimmed(text);
    if (consume_any_prefix(text, minus_signs))
      negative = !negative;
    else
      more = consume_number_prefix(text, "+") || consume_any_prefix(text, currency_signs);
  }
  Digits digits;
  if (!read_digits(text, decimal, digits)) return std::nullopt;
  read_exponent(text, digits);
  text = trimmed(text);
  if (text == "-") {
    negative = !negative;
    text = {};
  }
  if (const int zeros = magnitude_suffix_exponent(text); zeros > 0) {
    digits.move_point(zeros);
    text = {};
  }
  std::string_view unit = text;
  if (consume_any_prefix(text, currency_signs) && text.empty()) unit = {};
  if (!unit.empty() && (is_digit(unit.front()) || unit.front() == '.' || unit.front() == ',')) return std::nullopt;
  return NumberText{(negative ? "-" : "") + digits.text(), unit};
}

std::optional<char> decimal_sign_in(std::string_view cell) {
  const std::size_t last = cell.find_last_of(".,");
  if (last == std::string_view::npos || !std::any_of(cell.begin(), cell.end(), is_digit)) return std::nullopt;
  const char sign = cell[last], other = sign == '.' ? ',' : '.';
  if (cell.find(other) != std::string_view::npos) return sign;
  if (cell.find(sign) != last)  // a repeated separator must be the thousands separator
    return number_text(cell, other) ? std::optional(other) : std::nullopt;
  std::size_t begin = last, end = last + 1;
  while (begin > 0 && is_digit(cell[begin - 1])) --begin;
  while (end < cell.size() && is_digit(cell[end])) ++end;
  const std::string_view before = cell.substr(begin, last - begin);
  const bool thousands = end - last == 4 && !before.empty() && before.size() <= 3 && before.front() != '0';
  return thousands ? std::nullopt : std::optional(sign);
}

// True for a missing value: an empty cell, or a placeholder such as N/A.
bool is_missing_value(std::string_view cell) {
  if (cell.empty()) return true;
  if (cell.size() > 5 || is_digit(cell.front())) return false;
  std::string word;
  for (const char c : cell) word += static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c);
  constexpr std::array<std::string_view, 11> words = {"null", "nan", "n/a", "na", "#n/a", "none", "nil", "-", "--", ".", "n.a."};
  return std::find(words.begin(), words.end(), word) != words.end();
}

}  // namespace tally
