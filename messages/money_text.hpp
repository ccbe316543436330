// Display text of money amounts, for output that people read. JSON and CSV keep exact values (Money::text).
// Reasons in the journal contain this text and are compared on replay, so its format must not change.
#pragma once

#include <algorithm>
#include <string>

#include "messages/decimal.hpp"

namespace tally {

// Adds thousands separators to a decimal number: "-1234567.891" becomes "-1,234,567.891".
inline std::string with_thousands_separators(std::string number) {
  const std::size_t first_digit = number.starts_with('-') || number.starts_with('+') ? 1 : 0;
  for (std::size_t at = std::min(number.find('.'), number.size()); at > first_digit + 3;) number.insert(at -= 3, ",");
  return number;
}

// The amount rounded to the currency's smallest unit (half away from zero), with all of that unit's decimals: "20,000.00". If
// `unit` is not positive, the amount is not rounded.
inline std::string money_text(Money amount, Money unit = Money::from_units(Money::whole(1).units() / 100)) {
  if (unit <= Money{}) return with_thousands_separators(amount.text());
  const Int128 remainder = amount.units() % unit.units();
  Money rounded = amount - Money::from_units(remainder);
  if (2 * (remainder < 0 ? -remainder : remainder) >= unit.units()) rounded += remainder < 0 ? -unit : unit;

  const auto decimals_of = [](const std::string& number) {
    return number.size() - std::min(number.find('.') + 1, number.size());
  };
  const std::string unit_text = unit.text();
  std::string text = rounded.text();
  if (unit_text.find('.') != std::string::npos) {
    if (text.find('.') == std::string::npos) text += '.';
    text.append(decimals_of(unit_text) - decimals_of(text), '0');
  }
  return with_thousands_separators(std::move(text));
}

}  // namespace tally
