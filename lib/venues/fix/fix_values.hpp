// Parsing and formatting of FIX field values.
#pragma once

#include <string>
#include <string_view>

#include "venues/fix/engine/fix_session.hpp"
#include "messages/decimal.hpp"
#include "messages/ids.hpp"

namespace tally {

// Parses a UTCTimestamp such as "20261223-21:05:00.125", with any number of fractional digits. Throws NameError.
Time read_fix_time(std::string_view text);
std::string fix_time(Time at);

// Parses a decimal such as "100.50000000000". Trailing zeros are dropped first, because they may exceed the precision of D.
// Throws DecimalError.
template <class D>
D read_fix_decimal(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  std::string whole(text);
  if (const std::size_t point = whole.find('.'); point != std::string::npos) {
    whole.erase(whole.find_last_not_of('0') + 1);
    if (whole.ends_with('.')) whole.pop_back();
    if (point == 0 || whole[point - 1] == '-') whole.insert(point, "0");
  }
  return D::parse(whole);
}

// Converts a broker's ID. If it is too long or has invalid characters, the result is its prefix, '~' and a hash of the full ID.
template <class Id>
Id fix_id(const std::string& text);

// Parses "TAG=VALUE", such as "167=FUT". Throws NameError.
FixField read_fix_field(std::string_view text);

}  // namespace tally
