// Formatting of the texts that entities record in the journal. In a pattern, "{}" is the next value and "{0}" to "{9}" select a
// value by index.
#include "actors/rules/wording.hpp"

#include "messages/assert.hpp"
#include "messages/money_text.hpp"

namespace tally {

std::string recorded_money_text(Money amount) {
  const bool fraction = amount != Money{} && abs(amount) < Money::whole(1);
  return fraction ? amount.text() : money_text(amount);
}

std::string fill_placeholders(std::string_view pattern, std::initializer_list<std::string> values) {
  std::string text;
  std::size_t next = 0;
  for (std::size_t open = pattern.find('{'); open != std::string_view::npos; open = pattern.find('{')) {
    const std::size_t close = pattern.find('}', open);
    TALLY_ASSERT(close == open + 1 || close == open + 2);
    const std::size_t index = close == open + 1 ? next++ : static_cast<std::size_t>(pattern[open + 1] - '0');
    TALLY_ASSERT(index < values.size());
    text.append(pattern.substr(0, open)).append(values.begin()[index]);
    pattern.remove_prefix(close + 1);
  }
  text.append(pattern);
  return text;
}

}  // namespace tally
