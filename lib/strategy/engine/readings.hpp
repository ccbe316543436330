// Formats the values that a rule read as text. They are attached to an intent as its evidence.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "strategy/indicators/number_text.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

// Sets `text` to `word` + `suffix`. It skips the assignment in the common case that the text is unchanged.
inline void make_say(std::string& text, std::string_view word, std::string_view suffix = {}) {
  const bool same = text.size() == word.size() + suffix.size() && text.starts_with(word) && text.ends_with(suffix);
  if (!same) text.assign(word).append(suffix);
}

// Overwrites `readings`, reusing its memory. `read(instruction)` returns the value of a series slot or model prediction.
// `before(index)` returns both operands of a crossing at the previous time step.
template <class Numbers, class Before>
void write_readings(std::vector<StrategyReading>& readings, const Routine& routine, const Numbers& read, const Before& before) {
  readings.resize(routine.reads.size() + 2 * routine.crossings.size());
  auto next = readings.begin();
  for (const Read& input : routine.reads) {
    make_say(next->name, input.name);
    indicators::write_number(read(input.from), next++->value);
  }
  const auto write_before = [&](const std::string& side, double number) {
    make_say(next->name, side, " before");
    indicators::write_number(number, next++->value);
  };
  for (const CrossingRead& crossing : routine.crossings) {
    const auto [above, below] = before(crossing.index);
    write_before(crossing.above, above);
    write_before(crossing.below, below);
  }
}

}  // namespace tally::strategy
