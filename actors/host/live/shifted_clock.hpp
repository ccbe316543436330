// The shifted clock of a rehearsal (a trial run on simulated time), and waits that notice clock jumps. Internal to the library.
//
// If TALLY_CLOCK_FILE is set, wall_clock() and read_clocks() return `offset + system time / slowdown`. The file holds these two
// native 64-bit integers, and the rehearsal raises the offset in place. node/config/rehearsal_guard.hpp keeps such a process away
// from real accounts.
#pragma once

#include <algorithm>
#include <chrono>

#include "actors/host/live/time_authority.hpp"

namespace tally {

inline constexpr const char* clock_file_variable = "TALLY_CLOCK_FILE";

// Both throw std::runtime_error if the variable names something that is not a clock file.
bool clock_is_shifted();
Time shifted_time(Time system);  // `system` itself if the clock is not shifted

// The longest that a thread may sleep before it reads the clock again. The kernel's timers ignore clock jumps, and pause while
// the machine is suspended.
std::chrono::nanoseconds clock_check_interval();

// Like wake.wait_for(), but also ends when wall_clock() has advanced by `duration`.
template <class ConditionVariable, class Lock, class Predicate>
bool wait_on_clock(ConditionVariable& wake, Lock& lock, std::chrono::nanoseconds duration, Predicate done) {
  const auto steady_end = std::chrono::steady_clock::now() + duration;
  for (const Time end = wall_clock() + duration.count(); wall_clock() < end;) {
    const std::chrono::nanoseconds remaining = steady_end - std::chrono::steady_clock::now();
    if (remaining.count() <= 0) break;
    if (wake.wait_for(lock, std::min(remaining, clock_check_interval()), done)) return true;
  }
  return done();
}

}  // namespace tally
