// The rule that makes a cluster node give up an account's leadership if it cannot reach the broker. The time is an input.
//
// A node cannot distinguish its own network failure from a broker outage, so it refuses leadership for a while and lets other
// nodes try. The pause is shorter if the node was connected before, because its keys are then known to work.
// node/cluster/fitness.hpp limits the number of leadership transfers.
#pragma once

#include <chrono>
#include <string>

namespace tally {

class BrokerOutage {
 public:
  using Clock = std::chrono::steady_clock;

  // Records the state of this node's broker process. A new pid counts as a new attempt. `failing_for` is how long its queries
  // have been failing, which can begin well before it reports a disconnect, because each query must time out.
  void observe(int pid, bool connected, std::chrono::milliseconds failing_for, const std::string& reason, Clock::time_point now);

  // Why this node should not be the leader; empty if it may.
  std::string unready(Clock::time_point now) const { return now < unready_until_ ? failure_ : ""; }

 private:
  int pid_ = 0;
  bool was_connected_ = false;  // whether process pid_ ever connected
  Clock::time_point down_since_, unready_until_;
  std::string failure_;
};

}  // namespace tally
