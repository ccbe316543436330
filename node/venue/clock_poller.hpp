// Polls a broker's time in order to verify this process's clock. Internal and thread-safe.
#pragma once

#include "actors/host/live/process_clock.hpp"
#include "node/core/worker.hpp"
#include "node/venue/venue_queries.hpp"

namespace tally {

class ClockPoller {
 public:
  using Request = std::function<ClockReply(const std::stop_token&)>;

  // Polls at least once per `interval`. Does nothing in a process that does not check its clock.
  ClockPoller(std::string account, Request request, std::chrono::seconds interval);
  // Polls the broker process at this address.
  ClockPoller(std::string account, const std::string& address);

  // Both query the broker's time now, and block until it responds.
  void ask();
  void sync_if_unverified();

 private:
  void step();

  const Request request_;
  const std::chrono::nanoseconds interval_;
  std::mutex mutex_;                         // guards the next two members
  std::optional<ClockReference> reference_;  // none while the broker has no clock
  std::int64_t requested_ns_ = 0;
  const bool enabled_;
  Worker worker_;
};

// The response of a venue process to a ClockQuery.
ClockReply own_clock_reply();

}  // namespace tally
