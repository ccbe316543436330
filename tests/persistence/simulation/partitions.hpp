// Who does not hear whom in a simulated network, and until when.
#pragma once

#include <vector>

#include "persistence/consensus/types.hpp"
#include "tests/persistence/simulation/dice.hpp"

namespace tally::simulation {

using BlockedUntil = std::vector<std::vector<consensus::Nanoseconds>>;   // from, to

// The troubles 0 to 2 of a network, as far as the plan has them: one node or any split against the rest, a pair, one direction of
// one node. False where `which` is another trouble.
template <class Plan>
bool block(std::size_t which, const Plan& plan, Dice& dice, std::size_t a, std::size_t b, consensus::Nanoseconds until,
           BlockedUntil& blocked) {
  if (which > 2) return false;
  const std::size_t nodes = blocked.size();
  if (which == 0 && plan.partitions) {
    const std::uint64_t side = dice.chance(500) ? std::uint64_t{1} << a : dice.next();
    for (std::size_t from = 0; from < nodes; ++from)
      for (std::size_t to = 0; to < nodes; ++to)
        if ((side >> from & 1) != (side >> to & 1)) blocked[from][to] = until;
  }
  if (which == 1 && plan.partitions) blocked[a][b] = blocked[b][a] = until;
  if (which == 2 && plan.one_way)
    for (std::size_t other = 0; other < nodes; ++other) (b % 2 == 0 ? blocked[a][other] : blocked[other][a]) = until;
  return true;
}

}  // namespace tally::simulation
