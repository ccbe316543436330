// This node's clock among the others': one of them is asked after the other, once a second. For the check of this
// process's clock (process_clock.hpp), all are asked together.
#pragma once

#include <atomic>
#include <boost/json/object.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "actors/host/live/process_clock.hpp"
#include "node/cluster/clock_watch.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

class NodeCalls;

class PeerClocks {
 public:
  // `calls` outlives it.
  PeerClocks(const std::string& node, std::function<Time()> clock, NodeCalls& calls)
      : clock_(std::move(clock)), calls_(calls), watch_(node) {}

  // One thread's: asks the next one, if it is time. What is to be told, where this node's clock left the others', or came back.
  std::optional<ClockReported> look();
  // The same thread's. Call it before an account starts, and then with each look().
  void set_members(std::size_t members);

  // From any thread.
  Time now() const { return clock_() + -clock_status().ahead_ms * ns_per_ms; }  // corrected
  boost::json::object response() const;                                         // to a peer's request
  bool apart() const { return apart_; }
  std::int64_t ahead_ms() const { return ahead_ms_; }  // of the median of the nodes'
  std::string text() const;                            // "clock is 700 ms behind the others'"

 private:
  std::optional<PeerTime> ask(consensus::NodeId peer);
  void check();

  const std::function<Time()> clock_;
  NodeCalls& calls_;
  ClockWatch watch_;
  std::size_t members_ = 1;
  std::optional<ClockReference> reference_;
  std::int64_t checked_ns_ = 0;
  std::chrono::steady_clock::time_point asked_at_;
  consensus::NodeId asked_ = consensus::nobody;
  std::atomic<bool> apart_{false};
  std::atomic<std::int64_t> ahead_ms_{0};
};

}  // namespace tally
