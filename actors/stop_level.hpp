// The arithmetic of a protective stop's level, and the codes that the entities share.
#pragma once

#include "messages/accounting.hpp"
#include "messages/stops.hpp"

namespace tally {

// Sets the level: `mark`, moved against the position by the multiple of the ratio.
void set_stop_level(StopTerms& terms, Price mark, Time mark_at);

// Adjusts the level for a split, a spin-off or the reversal of either.
void convert_stop_level(StopTerms& terms, const PositionsConverted& converted);

// The level in the next contract, at the same relative distance.
Price rolled_stop_level(Price level, Price old_mark, Price new_mark);

// Rounds away from the position, so that the same prices trigger it.
Price stop_level_in_ticks(Price level, Direction direction, Price tick);

inline bool reaches_stop_level(Price price, Price level, Direction direction) {
  return direction.value > 0 ? price <= level : price >= level;
}

}  // namespace tally
