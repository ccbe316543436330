// What this node saw, until whoever leads the cluster's own log has taken it. Bounded: the oldest go.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>

#include "node/cluster/system_log.hpp"

namespace tally {

class LeaderCalls;
class NodeCalls;

class PendingReports {
 public:
  static constexpr std::size_t reports_max = 256;

  // All outlive it.
  PendingReports(SystemLog& log, const LeaderCalls& leaders, NodeCalls& calls) : log_(log), leaders_(leaders), calls_(calls) {}

  // One thread's.
  void add(Message report);
  // What an older program would not know waits until all write `format`. Throws Failure, JournalError: it is told later.
  void tell(std::uint16_t format);

 private:
  SystemLog& log_;
  const LeaderCalls& leaders_;
  NodeCalls& calls_;
  std::deque<Message> reports_;
  std::chrono::steady_clock::time_point not_before_;
};
using UntoldReports = PendingReports;  // released name

}  // namespace tally
