// Keeps a simulated venue process and its accounts in lockstep.
//
// Before the venue matches bars, each account fires the timers that precede those bars and sends its orders. Afterwards, the
// account is notified that all fills have been reported. An account that misses the timeout is not awaited again until it has
// caught up.
#pragma once

#include <condition_variable>
#include <map>
#include <mutex>

#include "node/venue/served_venue.hpp"
#include "node/venue/venue_protocol.hpp"

namespace tally {

class LockStep {
 public:
  // Writes a line to the session, after all reports so far.
  using Send = std::function<void(const venue_protocol::Step&)>;

  void join(std::uint64_t session, Send send);
  void leave(std::uint64_t session);
  void take(std::uint64_t session, const venue_protocol::Ready& ready);  // receives an account's response to a step

  // Passes the bars to the venue, in lock step if the request specifies that and the venue is simulated.
  Outcome show(ServedVenue& venue, const venue_protocol::Show& request);

 private:
  struct Account {
    Send send;
    std::uint64_t ready_for = 0;
    bool is_lagging = false;
  };

  // Sends the step to the accounts and waits for them. Returns the time at which an account requests the bars' opening prices, if
  // any.
  std::optional<Time> announce(const std::vector<BarObserved>& bars, std::chrono::seconds timeout);

  std::mutex step_mutex_;  // one step at a time
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::uint64_t, Account> accounts_;
  std::uint64_t step_number_ = 0;
  std::optional<Time> requested_open_at_;
};

}  // namespace tally
