// The number of past bars that a strategy needs for warm-up.
#pragma once

#include "strategy/engine/program.hpp"

namespace tally::strategy {

struct HistoryNeed {
  std::uint32_t stream = 0;  // a role's bars of one timeframe
  std::uint64_t needed = 0;  // bars required for every rule to have a value
  std::uint64_t wanted = 0;  // bars required for recursive indicators, such as an EMA, to converge
};

// Returns one element for each stream of bars that a rule reads. A strategy program needs its lookback for every role.
std::vector<HistoryNeed> history_needs(const Program& program);

}  // namespace tally::strategy
