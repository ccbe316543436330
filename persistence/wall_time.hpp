// Wall-clock time for code that cannot depend on the live host library. It ignores the shifted clock of a rehearsal (a simulated
// live run).
#pragma once

#include <chrono>

#include "messages/ids.hpp"

namespace tally {

// Set before main() by a program that links the live host (actors/host/live/process_clock.hpp).
inline Time (*checked_time_source)() = nullptr;
inline bool (*awaits_clock_check)() = nullptr;  // true if clock checking is on and the clock is not verified yet

inline Time unchecked_time() { return {std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()}; }

inline Time wall_time() { return checked_time_source ? checked_time_source() : unchecked_time(); }

}  // namespace tally
