// Queue of this node's link and clock reports that the leader of the system log has not accepted yet. It is bounded: when it is
// full, the oldest report is dropped.
#pragma once

#include <chrono>
#include <deque>

#include "node/cluster/system_log.hpp"

namespace tally {

class LeaderCalls;
class NodeCalls;

class PendingReports {
 public:
  static constexpr std::size_t reports_max = 256;

  // The arguments must outlive this object.
  PendingReports(SystemLog& log, const LeaderCalls& leaders, NodeCalls& calls) : log_(log), leaders_(leaders), calls_(calls) {}

  // Not thread-safe: call add() and tell() from one thread.
  void add(Message report);
  // Sends the queued reports. Throws Failure or JournalError, in which case a later call sends them.
  void tell();

 private:
  SystemLog& log_;
  const LeaderCalls& leaders_;
  NodeCalls& calls_;
  std::deque<Message> reports_;
  std::chrono::steady_clock::time_point not_before_;
};

}  // namespace tally
