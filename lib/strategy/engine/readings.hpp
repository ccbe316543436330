// What a rule read, in words: the evidence of an intent.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "strategy/indicators/number_text.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

// Makes `text` say that; mostly it does already, and then that is all.
inline void make_say(std::string& text, std::string_view word, std::string_view more = {}) {
  const bool same = text.size() == word.size() + more.size() && text.starts_with(word) && text.ends_with(more);
  if (!same) text.assign(word).append(more);
}

// `read(instruction)` gives the number of a slot or an advice, `before(index)` both sides of a crossing a moment earlier. What
// `readings` held is written over, in the same memory.
template <class Numbers, class Before>
void write_readings(std::vector<StrategyReading>& readings, const Routine& routine, const Numbers& read, const Before& before) {
  readings.resize(routine.reads.size() + 2 * routine.crossings.size());
  auto next = readings.begin();
  for (const Read& of : routine.reads) {
    make_say(next->name, of.name);
    indicators::write_number(read(of.from), next++->value);
  }
  const auto write_before = [&](const std::string& side, double number) {
    make_say(next->name, side, " before");
    indicators::write_number(number, next++->value);
  };
  for (const CrossingRead& of : routine.crossings) {
    const auto [above, below] = before(of.index);
    write_before(of.above, above);
    write_before(of.below, below);
  }
}

}  // namespace tally::strategy
