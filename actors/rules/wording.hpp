// Wording of the texts that entities record in the journal: denial reasons, alerts and the like.
//
// Replay compares these texts byte for byte, so a text may change only with a new rules version (messages/formats.hpp). Decision
// code holds the current text. If it differed under rules 5 and earlier, the old text is in the entity's legacy_wording.hpp:
//
//   worded(state.rules, legacy::mark_missing, "No mark price is available for {}.", product)
//
// In both texts, "{}" stands for the next value and "{0}" to "{9}" for the value at that index. A text need not use every value.
#pragma once

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "actors/rules/rule_changes.hpp"
#include "messages/decimal.hpp"

namespace tally {

struct LegacyText {
  const char* pattern;
};

// An amount as the current wording shows it: "20,000.00". Not every entity knows the currency's unit, so two decimals are used.
// An amount between -1 and 1 stays exact, because it may be a significant amount of a coin.
std::string recorded_money_text(Money amount);

// Replaces the placeholders of `pattern`. Braces inside the values are copied unchanged.
std::string fill_placeholders(std::string_view pattern, std::initializer_list<std::string> values);

template <class Value>
std::string placeholder_text(std::uint16_t rules, const Value& value) {
  if constexpr (std::same_as<Value, Money>)
    return uses_standard_wording(rules) ? recorded_money_text(value) : value.text();
  else if constexpr (std::integral<Value>)
    return std::to_string(value);
  else if constexpr (requires { value.text(); })
    return std::string(value.text());
  else
    return std::string(value);
}

// The text to record under `rules`. This overload allocates nothing.
constexpr const char* worded(std::uint16_t rules, LegacyText legacy_text, const char* text) {
  return uses_standard_wording(rules) ? text : legacy_text.pattern;
}

// The same with values. Money is rounded in the current wording: pass `amount.text()` if the exact value matters.
template <class... Values>
requires(sizeof...(Values) > 0) std::string
    worded(std::uint16_t rules, LegacyText legacy_text, const char* pattern, const Values&... values) {
  return fill_placeholders(worded(rules, legacy_text, pattern), {placeholder_text(rules, values)...});
}

}  // namespace tally
