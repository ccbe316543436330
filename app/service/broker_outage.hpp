// The rule by which a cluster node that cannot reach the broker gives up the account. Pure: time is an input.
//
// A node cannot tell its own outage from the broker's, so it lets the other nodes try, and declines the account for a while. That
// pause doubles with each attempt, so the account rarely moves if the broker is down for all. It is shortest on the node that
// had a connection, because that node's keys are known to work.
#pragma once

#include <chrono>
#include <string>

namespace tally {

class BrokerOutage {
 public:
  using Clock = std::chrono::steady_clock;

  // The state of this node's broker process. Each process is one attempt.
  void observe(int pid, bool connected, const std::string& reason, Clock::time_point now);
  // Another node is connected, so the broker itself is up.
  void observe_connected_leader();

  // Why this node should not be the leader; empty if it may.
  std::string unready(Clock::time_point now) const { return now < failed_at_ + pause_ ? failure_ : ""; }

 private:
  int pid_ = 0;
  bool was_connected_ = false;  // these two refer to that process
  bool has_failed_ = false;
  Clock::time_point down_since_, failed_at_;
  std::chrono::minutes pause_{0};
  std::string failure_;
};

}  // namespace tally
