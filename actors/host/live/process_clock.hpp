// The checked clock of this process, which wall_clock() and read_clocks() return. Internal and thread-safe.
//
// tallyd and the broker process each run a ClockCheck. The processes that tallyd starts use its time, unless they have a
// broker's. Every other process uses the system clock, and a rehearsal uses its shifted clock.
#pragma once

#include "actors/host/live/clock_check.hpp"
#include "actors/host/live/time_authority.hpp"

namespace tally {

// Until this call, references have no effect.
void enable_clock_check();
// Passes this process's time on to its children. It sets an environment variable, so call it before the first thread starts.
void share_clock_with_children();

ClockStatus clock_status();
Time system_time();  // unchecked
std::int64_t boot_clock_ns();
// The bound for incoming timestamps. During a check, the later of the two times may be the right one.
Time latest_possible_time();

// Somebody whom this process can ask for the time.
class ClockReference {
 public:
  explicit ClockReference(ClockSource source);
  ~ClockReference();
  ClockReference(const ClockReference&) = delete;
  ClockReference& operator=(const ClockReference&) = delete;

  // Whether to ask again, if the last request was made at this time of the boot clock.
  bool is_due(std::int64_t requested_ns) const;
  void take(const ClockSample& sample) const;
  explicit operator bool() const { return number_ != 0; }  // false if this process does not check its clock

 private:
  const int number_;
};

}  // namespace tally
