// What logind says before the machine sleeps and after it woke up, and a few seconds' delay in between, so that leadership can be
// handed on first. Where there is no system bus or no logind, sleep is noticed on waking only, by the clocks.
//
// https://systemd.io/INHIBITOR_LOCKS: a lock "sleep" of mode "delay" holds sleep up while its descriptor is open, for
// InhibitDelayMaxSec (5 s) at most.
#pragma once

#include <functional>
#include <string>
#include <thread>

namespace tally {

class SleepNotice {
 public:
  // Called from a thread of its own: `before` while sleep is held up, `after` once the machine is awake again, or did not sleep.
  struct Calls {
    std::function<void()> before;
    std::function<void()> after;
  };
  // Never throws for want of a bus: what is missing is logged once. Where the bus goes away it is looked for again.
  explicit SleepNotice(Calls calls);
  ~SleepNotice();
  SleepNotice(const SleepNotice&) = delete;
  SleepNotice& operator=(const SleepNotice&) = delete;

 private:
  class Bus;

  void run();

  const Calls calls_;
  int stop_[2];   // a pipe; closing its second end ends the thread
  std::thread thread_;
};

}  // namespace tally
