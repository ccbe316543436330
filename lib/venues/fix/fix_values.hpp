// Values as FIX writes them.
#pragma once

#include <string>
#include <string_view>

#include "venues/fix/engine/fix_session.hpp"
#include "messages/decimal.hpp"
#include "messages/ids.hpp"

namespace tally {

// "20261223-21:05:00.125" and with more or fewer digits. Throws NameError.
Time read_fix_time(std::string_view text);
std::string fix_time(Time at);

// "100.50000000000": zeros at the end say nothing, and may be more than a decimal has room for. Throws DecimalError.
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

// An id as it is, or, where it is too long or has other characters than an id may have, its beginning, '~' and a hash of all of
// it.
template <class Id>
Id fix_id(const std::string& text);

// "167=FUT". Throws NameError.
FixField read_fix_field(std::string_view text);

}  // namespace tally
