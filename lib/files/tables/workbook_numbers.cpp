// Interprets the number formats of a workbook (ECMA-376, part 1, 18.8.30 and 18.8.31).
#include "files/tables/workbook_numbers.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string.hpp>
#include <charconv>
#include <cmath>
#include <map>

#include "files/tables/workbook_xml.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

WorkbookNumbers::Format built_in_number_format(unsigned id) {
  const auto within = [id](unsigned first, unsigned last) { return id >= first && id <= last; };
  return {.date = within(14, 17) || id == 22 || within(27, 31) || id == 36 || within(50, 58),
          .time = within(18, 22) || within(32, 35) || within(45, 47),
          .percent = within(9, 10)};
}

WorkbookNumbers::Format number_format_of_code(std::string_view code) {
  std::string symbols, literals;
  for (std::size_t at = 0; at < code.size() && code[at] != ';'; ++at) {  // the section for positive numbers
    if (code[at] == '"' || code[at] == '[') {
      const std::size_t end = std::min(code.find(code[at] == '"' ? '"' : ']', at + 1), code.size());
      const std::string_view inside = code.substr(at + 1, end - at - 1);
      if (code[at] == '"') literals += inside;
      if (code[at] == '[' && inside.starts_with('$')) literals += inside.substr(1);  // a currency, or only a locale
      at = end;
    } else if (code[at] == '\\') {
      literals += code.substr(++at, 1);
    } else if (code[at] == '_' || code[at] == '*') {  // padding
      ++at;
    } else {
      symbols += static_cast<char>(std::tolower(static_cast<unsigned char>(code[at])));
    }
  }
  const auto has = [&](const char* letters) { return symbols.find_first_of(letters) != std::string::npos; };
  WorkbookNumbers::Format format;
  for (const char* const sign : {"$", "€", "£", "¥"})
    if ((symbols + literals).find(sign) != std::string::npos) format.currency_sign = sign;
  std::vector<std::string> words;
  boost::split(words, literals, !boost::is_upper());
  if (const auto name = std::ranges::find(words, 3U, &std::string::size); name != words.end()) format.currency_code = ' ' + *name;
  if (symbols.find("general") != std::string::npos || symbols.find("standard") != std::string::npos) return format;
  format.time = has("hs");
  format.date = has("dy") || (has("m") && !format.time);
  format.percent = has("%");
  return format;
}

// A spreadsheet shows 15 digits. Further ones are the noise of binary arithmetic.
std::string spreadsheet_digits(double value) {
  std::array<char, 400> text{};
  char* const last = text.data() + text.size();
  std::from_chars(text.data(), std::to_chars(text.data(), last, value, std::chars_format::scientific, 14).ptr, value);
  return {text.data(), std::to_chars(text.data(), last, value, std::chars_format::fixed).ptr};
}

// Has the time of day if the format shows it.
std::string spreadsheet_time(double days_since_1970, const WorkbookNumbers::Format& format) {
  constexpr std::int64_t ns_per_millisecond = 1'000'000;
  const std::string iso = exact_iso_time(Time{std::llround(days_since_1970 * 86'400'000) * ns_per_millisecond});
  const std::string date = iso.substr(0, iso.find('T')), time = iso.substr(date.size() + 1, iso.size() - date.size() - 2);
  return !format.time ? date : format.date ? date + ' ' + time : time;
}

}  // namespace

WorkbookNumbers::WorkbookNumbers(std::string_view styles, bool counts_from_1904) : counts_from_1904_(counts_from_1904) {
  constexpr std::size_t styles_max = 65'536;  // more than Excel allows
  std::map<unsigned, Format> custom;
  for_each_xml_element(take_xml_element(styles, "numFmts"), "numFmt", [&](pugi::xml_node format) {
    if (custom.size() == styles_max) throw WorkbookDamage("too many number formats");
    custom[format.attribute("numFmtId").as_uint()] = number_format_of_code(format.attribute("formatCode").value());
  });
  for_each_xml_element(take_xml_element(styles, "cellXfs"), "xf", [&](pugi::xml_node style) {
    if (formats_.size() == styles_max) throw WorkbookDamage("too many cell styles");
    const unsigned id = style.attribute("numFmtId").as_uint();
    formats_.push_back(custom.contains(id) ? custom[id] : built_in_number_format(id));
  });
}

std::string WorkbookNumbers::text(std::string_view stored, std::size_t style) const {
  constexpr double days_max = 100'000;  // from 1970. A time in nanoseconds does not reach much further
  double value = 0;
  const auto [end, error] = std::from_chars(stored.begin(), stored.end(), value);
  if (error != std::errc() || end != stored.end() || !std::isfinite(value * 100)) return std::string(stored);
  const Format format = style < formats_.size() ? formats_[style] : Format{};
  const double days = value - (counts_from_1904_ ? 24'107 : 25'569);
  if ((format.date || format.time) && value >= 0 && days < days_max)
    return spreadsheet_time(format.date ? days : std::fmod(value, 1), format);
  if (format.percent) return spreadsheet_digits(value * 100) + '%';
  const bool is_whole = stored.find_first_not_of("-0123456789") == std::string_view::npos;  // an id keeps all its digits
  std::string digits = is_whole ? std::string(stored) : spreadsheet_digits(value);
  if (std::abs(value) >= 1 && digits.size() > 4 && digits[digits.size() - 4] == '.')
    digits += '0';  // so that the point cannot separate thousands
  return format.currency_sign + digits + format.currency_code;
}

}  // namespace tally
