// Approximate binary search by time in a venue's tape (its journal of bars).
#pragma once

#include "node/venue/bar_tape.hpp"

namespace tally {

// Every entry before the returned one was recorded before `time`. Throws TapeUnavailable.
inline Offset tape_offset_at(BarTape& tape, Time time, Offset end) {
  constexpr Offset precision = 1'024;
  Offset low = 1;
  for (Offset high = end; low + precision < high;) {
    const Offset middle = low + (high - low) / 2;
    const BarTape::Piece piece = tape.read(middle);
    (!piece.entries.empty() && piece.entries.front()->recorded_at < time ? low : high) = middle;
  }
  return low;
}

}  // namespace tally
