// Formats the values that a rule read as text. They are attached to an intent as its evidence.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "strategy/indicators/number_text.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

// Sets `text` to `prefix` + `suffix`. It skips the assignment in the common case that the text is unchanged.
inline void assign_if_different(std::string& text, std::string_view prefix, std::string_view suffix = {}) {
  const bool same = text.size() == prefix.size() + suffix.size() && text.starts_with(prefix) && text.ends_with(suffix);
  if (!same) text.assign(prefix).append(suffix);
}

// Overwrites `readings`, reusing its memory. `read(instruction)` returns the value of a series or model prediction.
// `previous_operands(index)` returns both operands of a crossing at the previous time step.
template <class Numbers, class Before>
void write_readings(std::vector<StrategyReading>& readings, const Routine& routine, const Numbers& read,
                    const Before& previous_operands) {
  readings.resize(routine.reads.size() + 2 * routine.crossings.size());
  auto next = readings.begin();
  for (const Read& input : routine.reads) {
    assign_if_different(next->name, input.name);
    indicators::write_number(read(input.from), next++->value);
  }
  const auto write_before = [&](const std::string& side, double number) {
    assign_if_different(next->name, side, " before");
    indicators::write_number(number, next++->value);
  };
  for (const CrossingRead& crossing : routine.crossings) {
    const auto [above, below] = previous_operands(crossing.index);
    write_before(crossing.above, above);
    write_before(crossing.below, below);
  }
}

}  // namespace tally::strategy
