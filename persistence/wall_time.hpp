// The real time, for code that cannot depend on the live host. A rehearsal does not shift it.
#pragma once

#include <chrono>

#include "messages/ids.hpp"

namespace tally {

// Set before main() by a program that links the live host (actors/host/live/process_clock.hpp).
inline Time (*checked_time_source)() = nullptr;
inline bool (*awaits_clock_check)() = nullptr;  // the process checks its clock, and nobody has verified it

inline Time unchecked_time() { return {std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()}; }

inline Time wall_time() { return checked_time_source ? checked_time_source() : unchecked_time(); }

}  // namespace tally
