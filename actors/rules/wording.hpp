// Formatting of the texts that entities record in the journal: denial reasons, alerts and the like.
//
// Replay compares these texts byte for byte, so a changed text is a changed decision (messages/formats.hpp).
#pragma once

#include <concepts>
#include <initializer_list>
#include <string>
#include <string_view>

#include "messages/decimal.hpp"

namespace tally {

// An amount such as "20,000.00". Not every entity knows the currency's unit, so two decimals are used. An amount between -1 and 1
// stays exact, because it may be a significant amount of a coin.
std::string recorded_money_text(Money amount);

// Replaces the placeholders of `pattern`. Braces inside the values are copied unchanged.
std::string fill_placeholders(std::string_view pattern, std::initializer_list<std::string> values);

template <class Value>
std::string placeholder_text(const Value& value) {
  if constexpr (std::same_as<Value, Money>)
    return recorded_money_text(value);
  else if constexpr (std::integral<Value>)
    return std::to_string(value);
  else if constexpr (requires { value.text(); })
    return std::string(value.text());
  else
    return std::string(value);
}

// "{}" stands for the next value, and "{0}" to "{9}" for the value at that index. Money is rounded: pass `amount.text()` if the
// exact value matters.
template <class... Values>
std::string worded(std::string_view pattern, const Values&... values) {
  return fill_placeholders(pattern, {placeholder_text(values)...});
}

}  // namespace tally
