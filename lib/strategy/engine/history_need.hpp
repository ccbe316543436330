// The number of past bars that a strategy reads.
#pragma once

#include "strategy/engine/program.hpp"

namespace tally::strategy {

struct HistoryNeed {
  std::uint32_t stream = 0;  // a role's bars of one timeframe
  std::uint64_t needed = 0;  // until every rule has a value
  std::uint64_t wanted = 0;  // until recursive indicators no longer depend on their first bar
};

// One for each stream of bars that a rule reads. A strategy program needs its lookback of every role.
std::vector<HistoryNeed> history_needs(const Program& program);

}  // namespace tally::strategy
