// The checked clock of this process, which wall_clock() and read_clocks() return. Internal and thread-safe.
//
// tallyd and the broker process each run a ClockCheck. Child processes of tallyd use its time, unless they have verified their
// own against a broker. Every other process uses the system clock, except that a rehearsal uses shifted_clock.hpp.
#pragma once

#include "actors/host/live/clock_check.hpp"
#include "actors/host/live/time_authority.hpp"

namespace tally {

// Starts checking the clock. A ClockReference that was created earlier has no effect.
void enable_clock_check();
// Passes this process's time on to its children. It sets an environment variable, so call it before the first thread starts.
void share_clock_with_children();

ClockStatus clock_status();
Time system_time();  // unchecked
std::int64_t boot_clock_ns();
// The upper bound for incoming timestamps. During a check it is the later of checked and system time, since either may be right.
Time latest_possible_time();

// A registered time source, such as a broker or a peer, against which this process checks its clock.
class ClockReference {
 public:
  explicit ClockReference(ClockSource source);
  ~ClockReference();
  ClockReference(const ClockReference&) = delete;
  ClockReference& operator=(const ClockReference&) = delete;

  // Whether a new sample is due. `requested_ns` is the boot clock time of the last request.
  bool is_due(std::int64_t requested_ns) const;
  void take(const ClockSample& sample) const;
  explicit operator bool() const { return reference_id_ != 0; }  // false if this process does not check its clock

 private:
  const int reference_id_;
};

}  // namespace tally
