// The arithmetic of a protective stop's price level.
#pragma once

#include "messages/accounting.hpp"
#include "messages/stops.hpp"

namespace tally {

// Sets the level at a distance of |mark| x ratio x multiple from `mark`, on the losing side of the position.
void set_stop_level(StopTerms& terms, Price mark, Time mark_at);

// Adjusts the level for a split, a spin-off or the reversal of either.
void convert_stop_level(StopTerms& terms, const PositionsConverted& converted);

// The level in the next contract, at the same relative distance.
Price rolled_stop_level(Price level, Price old_mark, Price new_mark);

// Rounds down for a long position and up for a short, so that the same prices trigger the stop.
Price stop_level_in_ticks(Price level, Direction direction, Price tick);

inline bool reaches_stop_level(Price price, Price level, Direction direction) {
  return direction.value > 0 ? price <= level : price >= level;
}

}  // namespace tally
