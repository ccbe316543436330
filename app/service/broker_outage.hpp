// The rule by which a cluster node that cannot reach the broker gives up the account. Pure: time is an input.
//
// A node cannot tell its own outage from the broker's, so it lets the other nodes try, and declines the account for a while. That
// pause is shorter if it had a connection, because its keys are known to work. node/cluster/fitness.hpp limits the moves.
#pragma once

#include <chrono>
#include <string>

namespace tally {

class BrokerOutage {
 public:
  using Clock = std::chrono::steady_clock;

  // The state of this node's broker process. Each process is one attempt. Its queries may fail for some time before it reports a
  // lost connection, because each has to time out.
  void observe(int pid, bool connected, std::chrono::milliseconds failing_for, const std::string& reason, Clock::time_point now);

  // Why this node should not be the leader; empty if it may.
  std::string unready(Clock::time_point now) const { return now < unready_until_ ? failure_ : ""; }

 private:
  int pid_ = 0;
  bool was_connected_ = false;  // that process
  Clock::time_point down_since_, unready_until_;
  std::string failure_;
};

}  // namespace tally
